package io.mandate.guard.kafka;

import io.mandate.election.spi.retry.Backoff;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Makes a {@link Session} wait, before it sends consumer offsets, until no earlier transaction is open on those
 * offsets. {@link Markers} does the same for records, and explains why. Applications cannot inspect
 * {@code __consumer_offsets}, so this class fetches the offsets with {@code requireStable}, which omits any offset with
 * an open transaction. Not thread-safe.
 */
final class OffsetMarkers {
    private static final Backoff PAUSES = Backoff.between(Duration.ofMillis(2), Duration.ofSeconds(1));

    private final Admin admin;
    private final String transactionalId;

    /** The partitions whose offsets the session sent most recently, by consumer group. */
    private Map<String, Set<TopicPartition>> sent = Map.of();

    OffsetMarkers(Admin admin, String transactionalId) {
        this.admin = admin;
        this.transactionalId = transactionalId;
    }

    /**
     * Waits until no transaction is open on these offsets, or on the offsets that the previous call has sent.
     *
     * @throws BlockedException if a transaction stays open until the deadline
     */
    void await(List<KafkaDraft.Consumed> offsets, Deadline deadline) {
        if (offsets.isEmpty()) {
            return;
        }
        Map<String, Set<TopicPartition>> next = new HashMap<>();
        offsets.forEach(consumed -> next.computeIfAbsent(consumed.group().groupId(), group -> new HashSet<>())
                .addAll(consumed.offsets().keySet()));
        Map<String, Set<TopicPartition>> unverified = new HashMap<>();
        for (Map<String, Set<TopicPartition>> groups : List.of(sent, next)) {
            groups.forEach((group, partitions) ->
                    unverified.computeIfAbsent(group, first -> new HashSet<>()).addAll(partitions));
        }
        awaitCoordinator(deadline);
        unverified.forEach((group, partitions) -> await(group, partitions, deadline));
        sent = next;
    }

    /**
     * Waits until the coordinator has sent the markers of the last commit. Otherwise the admin client would log a
     * warning for each offset that {@code requireStable} omits.
     */
    private void awaitCoordinator(Deadline deadline) {
        try {
            for (int round = 0; !sent.isEmpty() && isSendingMarkers(deadline) && !deadline.hasPassed(); round++) {
                deadline.atMost(PAUSES.bound(round)).sleep();
            }
        } catch (AuthorizationException | UnsupportedVersionException refused) {
            // Skip this wait. The check of the offsets that follows is sufficient.
        }
    }

    private boolean isSendingMarkers(Deadline deadline) {
        var known = admin.describeTransactions(List.of(transactionalId)).description(transactionalId);
        return deadline.await(known).state() == TransactionState.PREPARE_COMMIT;
    }

    private void await(String group, Set<TopicPartition> unverified, Deadline deadline) {
        for (int round = 0; ; round++) {
            unverified.removeAll(listed(group, unverified, true, deadline));
            if (round == 0 && !unverified.isEmpty()) {
                // Stop waiting for offsets that are missing even without requireStable. They have a problem other than
                // an open transaction, which the producer will report.
                unverified.retainAll(listed(group, unverified, false, deadline));
            }
            if (unverified.isEmpty()) {
                return;
            }
            Duration pause = PAUSES.bound(round);
            if (deadline.remaining().compareTo(pause.multipliedBy(2)) < 0) {
                throw new BlockedException(
                        "a transaction on the offset of group '" + group + "' for "
                                + unverified.iterator().next() + OpenTransaction.NOT_ENDED,
                        "run kafka-transactions.sh find-hanging --topic __consumer_offsets, and see "
                                + OpenTransaction.GUIDE);
            }
            Deadline.after(pause).sleep();
        }
    }

    private Set<TopicPartition> listed(String group, Set<TopicPartition> asked, boolean stable, Deadline deadline) {
        var spec = new ListConsumerGroupOffsetsSpec().topicPartitions(Set.copyOf(asked));
        var options = new ListConsumerGroupOffsetsOptions().requireStable(stable);
        return deadline.await(admin.listConsumerGroupOffsets(Map.of(group, spec), options)
                        .partitionsToOffsetAndMetadata(group))
                .keySet();
    }
}
