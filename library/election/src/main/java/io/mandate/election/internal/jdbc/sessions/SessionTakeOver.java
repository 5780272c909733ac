package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.Term;
import io.mandate.election.TermEndedException;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.Guard;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermLineage;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.jdbc.fence.Eviction;
import io.mandate.election.internal.jdbc.fence.FenceRow;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.FenceVersion;
import io.mandate.election.internal.jdbc.fence.GuardSchema;
import io.mandate.election.internal.jdbc.fence.SessionMarks;
import io.mandate.election.internal.jdbc.sql.AutoCommit;
import io.mandate.election.internal.jdbc.sql.GuardLog;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.jdbc.sql.SqlName;
import io.mandate.election.spi.retry.LogText;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Takes a {@link SessionFence} over for a term: raises the fence to the term's token, drains the marked sessions, and
 * records the fence as drained. Each write is one compare-and-set that commits by itself, so a successor that freezes
 * here holds no lock. Several threads of the term may do the same at once. Confined to its thread.
 */
final class SessionTakeOver {
    private static final Logger LOG = GuardLog.of("SessionFence");

    private static final String PREFIX = "sessions/";

    /**
     * The limit of compare-and-set rounds for one row. A write fails only if another thread or term has changed the
     * row.
     */
    private static final int ROUNDS_MAX = 32;

    /**
     * The longest polling interval. Each poll reads all locks of the server, so the interval grows during a long wait.
     */
    private static final Duration POLL_MAX = Duration.ofMillis(100);

    /**
     * The suffix of queries that must see the latest row: it makes a proxy send the query to the primary. With
     * auto-commit, the lock ends with the statement.
     */
    private static final String LATEST = " FOR UPDATE";

    private final SessionMarks marks;
    private final Term own;
    private final TermLineage lineage;
    private final boolean endsSessions;
    private final OtherLogins others;

    /** The term in whose name the row is taken: {@link #own}, or the heir that has the row. */
    private Term term;

    SessionTakeOver(SessionMarks marks, Term term, boolean endsSessions, OtherLogins others) {
        this.others = others;
        this.marks = marks;
        this.own = term;
        this.term = term;
        this.lineage = TermAccess.stateOf(term).lineage();
        this.endsSessions = endsSessions;
    }

    /** Returns the name of an election's row. */
    static String resourceOf(String election) {
        return PREFIX.length() + election.length() <= Guard.NAME_CHARS_MAX
                ? PREFIX + election
                : PREFIX + "#" + HexFormat.of().formatHex(Eviction.hash(election));
    }

    /**
     * Takes over the fence of the term's election, after the fences of the election's former names. Returns the term in
     * whose name sessions are admitted.
     *
     * @param table the term's fence, on a connection with auto-commit
     * @throws io.mandate.election.guard.GuardException as {@link Fence#admit} does
     */
    Term run(FenceTable table) throws SQLException {
        // Check the term first, because a refused term must not touch the fences of the election's former names.
        requireAdmitted(table, table.read(LATEST));
        TermOrigin origin = TermAccess.stateOf(term).origin();
        for (String former : formerNames(origin)) {
            take(table.of(resourceOf(former)), new Fence(former, origin.since(), origin.writer()));
        }
        take(table, null);
        return term;
    }

    /**
     * Raises the fence of the term's election if a former leader has it, and ends that leader's sessions. The fence
     * stays raised until {@link #run} drains it, so this connection need not be one on which sessions can be fenced.
     *
     * @param table the term's fence, on a connection with auto-commit
     */
    void shutOut(FenceTable table) throws SQLException {
        FenceRow row = table.read("");
        if (row != null && row.election().equals(term.election()) && Eviction.precedes(row.fence(), term)) {
            term = lineage.actingAt(row.token(), row.fence().writer(), own);
            raise(table, row, Fence.of(term));
            row = table.read(LATEST);
        }
        if (row == null || !row.isOf(term) || !FenceVersion.of(row.version()).isMarked()) {
            return;
        }
        endHolders(table, FenceVersion.of(row.version()).stamp());
    }

    /** Ends the sessions that a former leader has under a fence, which stays as it is. */
    void endWithoutRaising(FenceTable table, Predicate<FenceRow> isConcerned) throws SQLException {
        FenceRow row = table.read("");
        if (row != null
                && isConcerned.test(row)
                && Eviction.precedes(row.fence(), term)
                && !lineage.isInherited(row.token(), row.fence().writer())) {
            endHolders(table, FenceVersion.of(row.version()).stamp());
        }
    }

    private void endHolders(FenceTable table, long stamp) throws SQLException {
        if (!marks.holders(table, stamp).isEmpty()) {
            LockSupport.parkNanos(Eviction.GRACE.toNanos());
            List<Long> stale = marks.holders(table, stamp);
            Optional<String> obstacle = marks.end(table, stamp);
            if (obstacle.isPresent()) {
                Eviction.warnOnce(
                        table, "a former leader's session is open, and its locks can block jobs", obstacle.get());
            } else if (!stale.isEmpty()) {
                logEnded(table, stale);
            }
        }
    }

    /** Returns the names that the election had before moves. An election below a moved name has moved with it. */
    private List<String> formerNames(TermOrigin origin) {
        String election = term.election();
        String below = origin.formerElections().stream()
                .filter(name -> TermOrigin.isWithin(election, name))
                .max(Comparator.comparingInt(String::length))
                .map(name -> election.substring(name.length()))
                .orElse("");
        return origin.formerElections().stream()
                .map(name -> name + below)
                .filter(name -> !name.equals(election))
                .toList();
    }

    /**
     * Raises the row to the wanted fence, drains its marked sessions, and records it as drained. The row of a former
     * name is left alone if it already has a later fence.
     *
     * @param ofFormerName the fence that the row of a former name gets; null for the term's own row
     */
    private void take(FenceTable table, @Nullable Fence ofFormerName) throws SQLException {
        boolean isOwn = ofFormerName == null;
        for (int round = 0; round < ROUNDS_MAX; round++) {
            FenceRow row = table.read(LATEST);
            if (isOwn) {
                requireAdmitted(table, row);
            }
            Fence wanted = ofFormerName == null ? Fence.of(term) : ofFormerName;
            if (row == null) {
                // No session was ever admitted, so there is nothing to drain.
                insert(table, wanted);
                continue;
            }
            FenceVersion version = FenceVersion.of(row.version());
            if (isOwn ? !row.fence().equals(wanted) : row.token() < wanted.token()) {
                raise(table, row, wanted);
            } else if (version.isMarked() && row.token() == wanted.token()) {
                drain(table, version.stamp());
                replace(table, row, row.fence(), version.following());
            } else {
                return;
            }
        }
        throw table.changedMeanwhile(null);
    }

    /** Raises the row. One that is inherited stays drained, and keeps its stamp, so its sessions go on. */
    private void raise(FenceTable table, FenceRow row, Fence wanted) throws SQLException {
        FenceVersion version = FenceVersion.of(row.version());
        boolean needsDrain = version.isMarked()
                || !lineage.isInherited(row.token(), row.fence().writer());
        replace(table, row, wanted, new FenceVersion(wanted.writer(), needsDrain, version.stamp(), 0));
    }

    /**
     * Throws if the row refuses the term. A term that has merely expired, and has no successor, continues as it would
     * without the guard.
     */
    private void requireAdmitted(FenceTable table, @Nullable FenceRow row) throws SQLException {
        Fence fence = row == null ? Fence.NONE : row.fence();
        term = lineage.actingAt(fence.token(), fence.writer(), own);
        SharedDatabase.requireOwn(table.resource(), fence, term);
        try {
            fence.admit(table.resource(), term);
        } catch (TermEndedException admittedByItsToken) {
            LOG.debug("session-fence-taken-late resource=\"{}\"", LogText.escaped(table.resource()));
        }
    }

    private static void insert(FenceTable table, Fence fence) throws SQLException {
        write(table, table.inserting(fence, FenceVersion.next(fence.writer(), false)));
    }

    private static void replace(FenceTable table, FenceRow found, Fence fence, FenceVersion version)
            throws SQLException {
        write(
                table,
                Sql.of("UPDATE " + table.name() + " SET election = ?, token = ?,", fence.election(), fence.token())
                        .plus(" version = ? WHERE resource = ?", version.bits(), table.resource())
                        .plus(" AND token = ? AND version = ?", found.token(), found.version()));
    }

    /**
     * Runs the statement, and ignores a conflict with another writer, because the next round reads what that writer
     * wrote.
     */
    private static void write(FenceTable table, Sql statement) throws SQLException {
        try {
            table.write(statement);
        } catch (SQLException failure) {
            if (!SqlFailures.isConflict(failure) && !SqlFailures.isIntegrityViolation(failure)) {
                throw failure;
            }
        }
    }

    /**
     * Waits until no session has a mark with this stamp, and ends such sessions if that is allowed. A session keeps its
     * mark until after its last commit or rollback, so none of them can commit afterwards.
     */
    private void drain(FenceTable table, long stamp) throws SQLException {
        long startNanos = System.nanoTime();
        long pauseNanos = Eviction.POLL.toNanos();
        Optional<String> obstacle = endsSessions
                ? Optional.empty()
                : Optional.of("this guard is set not to end stale sessions; end them yourself, or turn that on");
        Set<Long> ended = new LinkedHashSet<>();
        boolean interrupted = false;
        try {
            for (List<Long> stale = marks.holders(table, stamp);
                    !stale.isEmpty();
                    stale = marks.holders(table, stamp)) {
                long waitedNanos = System.nanoTime() - startNanos;
                if (waitedNanos >= table.timeout().toNanos() && (obstacle.isPresent() || ended.containsAll(stale))) {
                    throw timedOut(table, stale, obstacle);
                }
                if (waitedNanos >= Eviction.GRACE.toNanos() && obstacle.isEmpty()) {
                    obstacle = marks.end(table, stamp);
                    if (obstacle.isPresent()) {
                        endWithOtherLogins(table, stamp);
                    } else if (ended.addAll(stale)) {
                        logEnded(table, stale);
                    }
                }
                // Keep waiting after an interrupt, because an interrupted thread must get its connection too. The
                // interrupt status is restored below.
                interrupted |= Thread.interrupted();
                LockSupport.parkNanos(pauseNanos);
                pauseNanos = Math.min(Math.max(pauseNanos, waitedNanos / 10), POLL_MAX.toNanos());
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Lets each other login end the sessions that it may end, which include those of its own user. */
    private void endWithOtherLogins(FenceTable table, long stamp) throws SQLException {
        List<OtherLogins.Login> logins = others.beside(table.connection());
        String home = logins.isEmpty() || !table.name().equals(FenceTable.NAME) ? null : marks.home(table.connection());
        // The name needs its schema, because the other login may have another one by default.
        String name = home == null
                ? table.name()
                : new GuardSchema(new SqlName(home, true)).table(table.connection(), FenceTable.NAME);
        for (OtherLogins.Login login : logins) {
            try (Connection other = login.connections().open();
                    AutoCommit idle = AutoCommit.on(other)) {
                var _ = marks.end(
                        new FenceTable(idle.connection(), table.dialect(), name, table.resource(), table.timeout()),
                        stamp);
            } catch (SQLException | RuntimeException failure) {
                LOG.debug("other-login-failed cause=\"{}\"", LogText.escaped(SqlFailures.summary(failure)));
            }
        }
    }

    private void logEnded(FenceTable table, List<Long> sessions) {
        LOG.info(
                "stale-sessions-ended resource=\"{}\" token={} sessions=\"{}\"",
                LogText.escaped(table.resource()),
                term.token(),
                sessions);
    }

    private SQLException timedOut(FenceTable table, List<Long> sessions, Optional<String> obstacle) {
        return new SQLTimeoutException(
                "the sessions " + sessions + " of a former leader of election " + term.election()
                        + " could still commit after " + table.timeout().toSeconds() + " s, so this leader must not"
                        + " begin: " + obstacle.orElse("they are being ended; raise the guard's lock timeout"),
                "55P03");
    }
}
