package io.mandate.election.partition;

import io.mandate.election.spi.retry.Causes;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.StoreException;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the errors of a partitioned workload's member, such as a failed registration. A retry that fails with the same
 * message is not logged again. Confined to the membership's loop.
 */
final class MemberErrors {
    /** The logger of the public class, by whose name users set its level. */
    private static final Logger LOG = LoggerFactory.getLogger("io.mandate.election.partition.PartitionMembership");

    private final String workload;
    private final String member;
    private final Map<String, String> reasons = new HashMap<>();

    MemberErrors(String workload, String member) {
        this.workload = workload;
        this.member = member;
    }

    /** Logs an error unless the same event was logged last with the same message. */
    void log(String event, Throwable cause) {
        String reason = String.valueOf(cause.getMessage());
        if (!reason.equals(reasons.put(event, reason))) {
            LOG.error(
                    "{} workload={} member={} cause=\"{}\"",
                    event,
                    LogText.word(workload),
                    LogText.word(member),
                    LogText.escaped(reason),
                    cause);
        }
    }

    /**
     * Logs why a request failed, unless the cause is a {@link StoreException}, which is expected and leads to a retry.
     */
    void logUnlessStoreFailed(String event, Throwable failure) {
        Throwable cause = Causes.unwrap(failure);
        if (!(cause instanceof StoreException)) {
            log(event, cause);
        }
    }

    /** Notes that the operation of this event has succeeded, so that its next failure is logged again. */
    void solved(String event) {
        reasons.remove(event);
    }
}
