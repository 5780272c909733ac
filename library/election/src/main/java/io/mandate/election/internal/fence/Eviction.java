package io.mandate.election.internal.fence;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.sql.GuardLog;
import io.mandate.election.internal.sql.SqlFailures;
import io.mandate.election.spi.retry.LogText;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * How a successor ends the transactions of its predecessors, which would hold the fence's row for as long as they are
 * frozen. A guarded transaction carries a tag with its term, which ends with the transaction. Only sessions with the
 * tag of a predecessor are ended. Safety does not depend on any of this: the row decides.
 *
 * <p>This class has what the ways of all databases share. Thread-safe.
 */
public final class Eviction {
    /** A predecessor that is merely late has so long to commit. */
    public static final Duration GRACE = Duration.ofMillis(50);

    /** The pause between two looks at a predecessor. */
    static final Duration POLL = Duration.ofMillis(5);

    private static final Logger LOG = GuardLog.of("Eviction");

    private final String resource;
    private final AtomicBoolean warned = new AtomicBoolean();

    Eviction(String resource) {
        this.resource = resource;
    }

    /** Whether {@link Fence#admit} would let a term replace this fence. It has no effect on the term. */
    static boolean precedes(Fence fence, Term term) {
        TermOrigin origin = TermAccess.stateOf(term).origin();
        return fence.token() < term.token()
                && !origin.isForeignTo(fence.writer(), fence.token())
                && (fence.election().equals(term.election()) || origin.inherits(fence.election(), fence.token()));
    }

    /** Returns the id of the counter that issued a term's token. */
    static long counterOf(Term term) {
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

    void logEnded(Term term, long staleToken, long session) {
        LOG.info(
                "stale-transaction-ended resource=\"{}\" token={} stale-token={} session={}",
                LogText.escaped(resource),
                term.token(),
                staleToken,
                session);
    }

    /** The write does not depend on a look, and reports a failing database itself. */
    void logFailedLook(SQLException failure) {
        LOG.debug(
                "stale-transaction-look-failed resource=\"{}\" cause=\"{}\"",
                LogText.escaped(resource),
                LogText.escaped(SqlFailures.summary(failure)));
    }

    /** Says once why the successor has to wait. */
    void warnOnce(String cause, String remedy) {
        if (warned.compareAndSet(false, true)) {
            LOG.warn(
                    "stale-transaction-not-ended resource=\"{}\" cause=\"{}\" remedy=\"{}\"",
                    LogText.escaped(resource),
                    LogText.escaped(cause),
                    remedy);
        }
    }
}
