package io.mandate.election.internal.jdbc.fence.expiry;

import io.mandate.election.Term;
import io.mandate.election.TermEndedException;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.jdbc.fence.Claim;
import io.mandate.election.internal.jdbc.fence.Eviction;
import io.mandate.election.internal.jdbc.fence.FenceRow;
import io.mandate.election.internal.jdbc.fence.GuardSchema;
import io.mandate.election.internal.jdbc.fence.JdbcGuardOptions;
import io.mandate.election.internal.jdbc.fence.ReadPoint;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import javax.sql.DataSource;

/**
 * Lets the fence rows of per-key locks, such as {@code order/4711}, expire, because there can be millions of them. The
 * write that creates such a row also adds an {@link ExpiryTable.Entry} with a lifetime ("life" below).
 * {@link FencePurge} deletes the row if nobody has written to it for that long.
 *
 * <h2>Why a missing fence admits no stale term</h2>
 *
 * Suppose that term B wrote no later than the time t, that its fence was deleted after t + life, and that an earlier
 * term A now creates the fence anew. A is checked <em>after</em> it has locked the new row, so no pause can come
 * between the check and the write.
 *
 * <ol>
 *   <li>If A belongs to B's election and store, A's deadline had passed at t, or with early take-over one TTL later.
 *       The life is longer than a TTL, so A's own clocks refuse it.
 *   <li>A's clocks may have stood still while its machine was suspended, so that A seems valid to itself. But A's
 *       deadline, as a wall-clock time, still lies before about t.
 *   <li>A may belong to another store, and still be valid. It must be refused if the resource had accepted it before B
 *       (invariant E12 in ARCHITECTURE.md). In that case, the wall-clock time of A's first write lies before t.
 * </ol>
 *
 * <p>Before it deletes, a purge raises the <em>horizon</em> to t + life / 2. A term whose deadline or first write lies
 * before the horizon is refused. That covers cases 2 and 3, unless A's wall clock was ahead of the database's by half a
 * life: 3.5 days by default. The horizon always lies at least half of {@link #LIFE_MIN} in the past, so a term whose
 * first write and deadline are more recent passes without reading the horizon.
 *
 * <p>Only the fences of per-key locks expire. Other fences are never deleted, because a leader may well write again
 * after months. Thread-safe.
 */
public final class FenceExpiry {
    static final Duration LIFE_MIN = Duration.ofMinutes(1);

    /** When each term first wrote, by its own wall clock. The keys are weak. */
    private static final Map<Term, Instant> FIRST_WRITES = Collections.synchronizedMap(new WeakHashMap<>());

    private final DataSource dataSource;
    private final JdbcGuardOptions options;
    private final GuardSchema schema;

    public FenceExpiry(DataSource dataSource, JdbcGuardOptions options, GuardSchema schema) {
        this.dataSource = dataSource;
        this.options = options;
        this.schema = schema;
    }

    /** Whether the term belongs to a per-key lock, whose fences expire. */
    public static boolean concerns(Term term) {
        return TermAccess.stateOf(term).isOfLock() && term.election().indexOf('/') >= 0;
    }

    /**
     * Checks a term against the horizon, and schedules the expiry of a new per-key fence. Called when the term has
     * created or taken over a fence's row, and holds the row lock.
     *
     * @throws TermEndedException if the term may be older than a deleted fence
     */
    public void taken(Connection connection, Claim claim) throws SQLException {
        Term term = claim.term();
        boolean isNew = claim.creates();
        if (isNew) {
            term.requireValid(Duration.ZERO);
        }
        if (!concerns(term)) {
            return;
        }
        Instant deadline = term.deadline();
        Duration remaining = term.remaining();
        Instant firstWrite = FIRST_WRITES.computeIfAbsent(term, same -> deadline.minus(remaining));
        FenceRow found = claim.found();
        // Skip the check only if the row's token came from the term's own counter. A row from another counter may have
        // replaced a deleted fence that had refused the term.
        if (found != null && !isNew && TermOrigin.counterOf(found.fence().writer()) == Eviction.counterOf(term)) {
            return;
        }
        ExpiryTable table = new ExpiryTable(connection, schema, options.lockTimeout());
        long nowMillis = table.nowMillis();
        // Use the earlier of the two times. That is the first write, unless the wall clock was set back.
        long sinceMillis = Math.min(firstWrite.toEpochMilli(), deadline.toEpochMilli());
        if (sinceMillis <= nowMillis - LIFE_MIN.toMillis() / 2) {
            requireAfter(table.horizonMillis(claim.mayHaveSnapshot()), sinceMillis, term);
        }
        if (isNew) {
            // The life must be longer than the TTL. Twice the remaining time ensures that, if the term is renewed in
            // time.
            long lifeMillis = Math.max(
                    Math.max(LIFE_MIN.toMillis(), options.retentionAge().toMillis()), 2 * remaining.toMillis());
            table.add(ExpiryTable.Entry.of(
                    options.resource(), term.token(), claim.mark().outer.bits(), nowMillis, lifeMillis));
            FencePurge.startIfDue(dataSource, options, schema);
        }
    }

    /**
     * Whether a missing fence may have been written after the read point, and deleted since. Above READ COMMITTED,
     * reading the horizon would need a write, so the horizon is not read and is assumed to be later than the point.
     */
    public boolean mayHaveDeletedSince(ReadPoint point, Connection connection) throws SQLException {
        return !point.isYoungerThan(LIFE_MIN.dividedBy(2))
                && (connection.getTransactionIsolation() > Connection.TRANSACTION_READ_COMMITTED
                        || new ExpiryTable(connection, schema, options.lockTimeout()).horizonMillis(false)
                                >= point.wallMillis);
    }

    private void requireAfter(long horizonMillis, long sinceMillis, Term term) {
        if (horizonMillis > 0 && sinceMillis <= horizonMillis) {
            throw TermEndedException.superseded(
                    term,
                    "write to " + options.resource() + " refused, nothing was written: " + term + " dates from "
                            + Instant.ofEpochMilli(sinceMillis) + ", and a fence from before "
                            + Instant.ofEpochMilli(horizonMillis)
                            + " may have been deleted; take the lock again. If this repeats: set this machine's clock,"
                            + " or raise the retention of the guards to more than twice the time that a lock is held");
        }
    }
}
