package io.mandate.election.internal.jdbc.fence;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.jdbc.sql.GuardLog;
import io.mandate.election.internal.jdbc.sql.Recent;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.spi.retry.LogText;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * The constants, rules and logging that {@code PostgresEviction} and {@code MySqlEviction} share.
 *
 * <p>Eviction means that a new leader terminates the database session of a frozen former leader, whose open transaction
 * would otherwise keep the fence row locked. Where eviction is enabled, a guarded transaction carries a tag that shows
 * its term to other sessions, and only sessions with the tag of a term that {@linkplain #precedes precedes} the new one
 * are terminated. This only speeds up a failover; safety comes from the token in the row. Thread-safe.
 */
public final class Eviction {
    /** How long a former leader's transaction gets to commit before its session is terminated. */
    public static final Duration GRACE = Duration.ofMillis(50);

    /** The polling interval of the checks whether a former leader's transaction has ended. */
    public static final Duration POLL = Duration.ofMillis(5);

    private static final Logger LOG = GuardLog.of("Eviction");

    /**
     * The start of the remedy that is logged when stale sessions cannot be ended. The caller appends the setting that
     * limits how long a frozen transaction lasts.
     */
    public static final String WAITING_REMEDY = "a frozen leader blocks its successor; to accept that, set"
            + " endStaleTransactions(false), and limit the wait by ";

    /**
     * The warnings that were logged, by database and remedy. The map is static because a process may have a guard for
     * each key of a lock.
     */
    private static final Recent<String, AtomicBoolean> WARNED = new Recent<>(256);

    private Eviction() {}

    /**
     * Whether {@link Fence#admit} would let a term replace this fence. Unlike that method, this check never ends the
     * term.
     */
    public static boolean precedes(Fence fence, Term term) {
        TermOrigin origin = TermAccess.stateOf(term).origin();
        return fence.token() < term.token()
                && !origin.isForeignTo(fence.writer(), fence.token())
                && (fence.election().equals(term.election()) || origin.inherits(fence.election(), fence.token()));
    }

    /** Returns the id of the counter that issued a term's token. */
    public static long counterOf(Term term) {
        return TermOrigin.counterOf(Fence.of(term).writer());
    }

    /** Returns the SHA-256 of a name. */
    public static byte[] hash(String name) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException everyJvmHasIt) {
            throw new AssertionError(everyJvmHasIt);
        }
    }

    public static void logEnded(FenceTable table, Term term, long staleToken, long session) {
        LOG.info(
                "stale-transaction-ended resource=\"{}\" token={} stale-token={} session={}",
                LogText.escaped(table.resource()),
                term.token(),
                staleToken,
                session);
    }

    /**
     * Logs a failed check for a former leader's session. The level is only DEBUG, because the write goes on without the
     * check and reports database failures itself.
     */
    public static void logFailedCheck(FenceTable table, Exception failure) {
        LOG.debug(
                "stale-transaction-look-failed resource=\"{}\" cause=\"{}\"",
                LogText.escaped(table.resource()),
                LogText.escaped(SqlFailures.summary(failure)));
    }

    /** Logs why the successor has to wait, once for each database and remedy. */
    public static void warnOnce(FenceTable table, String cause, String remedy) throws SQLException {
        warnOnce(String.valueOf(table.connection().getMetaData().getURL()), table.resource(), cause, remedy);
    }

    public static void warnOnce(String url, String resource, String cause, String remedy) {
        if (WARNED.computeIfAbsent(url + " " + remedy, first -> new AtomicBoolean())
                .compareAndSet(false, true)) {
            LOG.warn(
                    "stale-transaction-not-ended resource=\"{}\" cause=\"{}\" remedy=\"{}\"",
                    LogText.escaped(resource),
                    LogText.escaped(cause),
                    remedy);
        }
    }
}
