package io.mandate.guard.kafka;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summarizingLong;
import static java.util.stream.Collectors.toMap;

import io.mandate.election.spi.retry.Backoff;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Makes a {@link Session} wait, before it writes to a partition, until no earlier transaction of its transactional id
 * is open there. A commit or abort marker applies to all open records of the producer, whichever transaction wrote
 * them. So if Kafka lost a marker (KAFKA-20734), the next commit would expose aborted records, and the next abort would
 * discard committed ones.
 *
 * <p>A partition is unverified before the session's first write to it, and again after each write. Any of three proofs
 * verifies it, and the cheapest is tried first:
 *
 * <ol>
 *   <li>The last stable offset has passed all records that the id may have there.
 *   <li>The partition lists no open transaction of the producer. That needs the permission to read the topic.
 *   <li>The coordinator has ended the last transaction, and the partition has kept its leader since the last proof.
 * </ol>
 *
 * <p>Not thread-safe.
 */
final class Markers {
    /** The pauses between checks. They start short, because a marker follows its commit within milliseconds. */
    private static final Backoff PAUSES = Backoff.between(Duration.ofMillis(1), Duration.ofMillis(200));

    /** How long to wait for a marker or a response before querying the brokers for the cause of the delay. */
    private static final Duration GRACE_PERIOD = Duration.ofMillis(500);

    /** How long a query to the brokers may take. After this timeout, the write is retried with new clients. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);

    /** What is known of a partition that the session has queried or written to. */
    private static final class Known {
        /** The first offset of the session's last transaction in this partition, or -1. */
        long start = -1;

        /** The offset from which on the partition has no records of this transactional id. */
        long end = Long.MAX_VALUE;

        boolean needsProof = true;

        /**
         * The partition leader's epoch as last seen; -1 if it is unknown. The next field has the value that this field
         * had at the last proof.
         */
        int leaderEpoch = -1;

        int provedLeaderEpoch = -1;
    }

    private final FenceLog log;
    private final String transactionalId;
    private final OptionalLong producerId;
    private final Function<Epoch, Ending> fences;
    private final Map<TopicPartition, Known> partitions = new HashMap<>();
    private final Set<String> unreadableTopics = new HashSet<>();

    /**
     * Starts with the fence topic verified, because the caller has read it to its end.
     *
     * @param producerId the id of the session's producer; empty if the cluster does not report it
     * @param fences finds out from the fence records how an earlier transaction has ended
     */
    Markers(FenceLog log, String transactionalId, OptionalLong producerId, Function<Epoch, Ending> fences) {
        this.log = log;
        this.transactionalId = transactionalId;
        this.producerId = producerId;
        this.fences = fences;
        partitions.put(log.partition(), new Known());
        known(log.partition()).needsProof = false;
    }

    /**
     * Waits until the brokers have the records of a transaction, and notes their offsets. If the answer is slow, it
     * checks that the session's partitions still exist, because the producer would wait for a deleted partition until
     * the deadline.
     */
    List<RecordMetadata> awaitWritten(List<Future<RecordMetadata>> sent, Deadline deadline) {
        try {
            sent.forEach(deadline.atMost(GRACE_PERIOD)::await);
        } catch (TimeoutException slow) {
            try {
                requireExisting(partitions.keySet(), deadline.atMost(GRACE_PERIOD));
            } catch (TimeoutException unanswered) {
                // Keep waiting, because the records may still arrive.
            }
        }
        List<RecordMetadata> records = sent.stream().map(deadline::await).toList();
        note(records);
        return records;
    }

    private void note(List<RecordMetadata> records) {
        records.stream()
                .collect(groupingBy(
                        record -> new TopicPartition(record.topic(), record.partition()),
                        summarizingLong(RecordMetadata::offset)))
                .forEach((partition, offsets) -> {
                    Known known = partitions.computeIfAbsent(partition, first -> new Known());
                    known.start = offsets.getMin();
                    // Treat the end as unknown if there is no offset, as can happen for a batch that was sent twice.
                    known.end = known.start < 0 ? Long.MAX_VALUE : offsets.getMax() + 1;
                    known.needsProof = true;
                });
    }

    /**
     * Waits until the transactional id has no open transaction in these partitions or in the fence topic.
     *
     * @throws BlockedException if such a transaction hangs, or if the guard cannot find out whether it does
     */
    void await(Set<TopicPartition> targets, Deadline deadline) {
        Set<TopicPartition> unverified = new HashSet<>(targets);
        unverified.removeIf(partitions::containsKey);
        askForEnds(unverified, deadline);
        unverified.addAll(targets);
        unverified.add(log.partition());
        Deadline graceEnd = Deadline.after(GRACE_PERIOD);
        for (int round = 0; stillUnverified(unverified); round++) {
            if (round > 0) {
                deadline.atMost(PAUSES.bound(round - 1)).sleep();
            }
            if (round > 0 && deadline.hasPassed()) {
                throw unproved(unverified);
            }
            Set<TopicPartition> held = compareStableEnds(unverified, graceEnd.hasPassed(), deadline);
            askForProducers(held, deadline.atMost(ANSWER_TIMEOUT));
            held.removeIf(this::isReadable);
            compareLeaders(held, deadline.atMost(ANSWER_TIMEOUT));
        }
    }

    private boolean stillUnverified(Set<TopicPartition> unverified) {
        unverified.removeIf(partition -> !known(partition).needsProof);
        return !unverified.isEmpty();
    }

    private void askForEnds(Set<TopicPartition> asked, Deadline deadline) {
        if (asked.isEmpty()) {
            return;
        }
        var ends = log.admin().listOffsets(asked.stream().collect(toMap(each -> each, each -> OffsetSpec.latest())));
        ask(asked, deadline, limit -> limit.await(ends.all())).forEach((partition, end) -> {
            Known known = partitions.computeIfAbsent(partition, first -> new Known());
            known.end = Math.min(known.end, end.offset());
            known.leaderEpoch = end.leaderEpoch().orElse(-1);
        });
    }

    /**
     * Verifies the partitions whose last stable offset has passed the id's records (proof 1). Returns the others,
     * except those that seem only to be waiting for a marker that is not yet overdue.
     */
    private Set<TopicPartition> compareStableEnds(Set<TopicPartition> unverified, boolean overdue, Deadline deadline) {
        Set<TopicPartition> held = new HashSet<>();
        ask(unverified, deadline, limit -> log.consumer().endOffsets(unverified, limit.remaining()))
                .forEach((partition, stableEnd) -> {
                    if (stableEnd >= known(partition).end) {
                        proved(partition);
                    } else if (overdue || stableEnd != known(partition).start) {
                        held.add(partition);
                    }
                });
        return held;
    }

    /** Runs a query, and fails early if a partition was deleted, which Kafka's clients would keep waiting for. */
    private <T> T ask(Set<TopicPartition> asked, Deadline deadline, Function<Deadline, T> question) {
        try {
            return question.apply(deadline.atMost(GRACE_PERIOD));
        } catch (TimeoutException slow) {
            Deadline limit = deadline.atMost(ANSWER_TIMEOUT);
            try {
                requireExisting(asked, limit);
                return question.apply(limit);
            } catch (TimeoutException late) {
                throw new TimeoutException("not all of " + some(asked) + " have a leader that answers", late);
            }
        }
    }

    private void requireExisting(Set<TopicPartition> asked, Deadline deadline) {
        List<String> names =
                asked.stream().map(TopicPartition::topic).distinct().toList();
        var topics = deadline.await(log.admin().describeTopics(names).allTopicNames());
        for (TopicPartition partition : asked) {
            var topic = Objects.requireNonNull(topics.get(partition.topic()));
            if (partition.partition() >= topic.partitions().size()) {
                throw new UnknownTopicOrPartitionException("there is no partition " + partition);
            }
        }
    }

    /** Verifies the partitions that list no open transaction of this producer (proof 2). */
    private void askForProducers(Set<TopicPartition> held, Deadline deadline) {
        List<TopicPartition> asked = held.stream().filter(this::isReadable).toList();
        if (asked.isEmpty()) {
            return;
        }
        // Ask for the end offsets first. Only a partition's leader answers that, so the client learns of a new leader.
        // The next request, describeProducers, would be answered by any replica, even one that lags.
        askForEnds(Set.copyOf(asked), deadline);
        var answers = log.admin().describeProducers(asked);
        for (TopicPartition partition : asked) {
            try {
                Optional<ProducerState> own =
                        deadline.await(answers.partitionResult(partition)).activeProducers().stream()
                                .filter(state -> state.producerId() == producerId.getAsLong())
                                .findAny();
                if (own.isEmpty() && partition.equals(log.partition())) {
                    throw new UnknownTopicOrPartitionException("the fence topic has been deleted and created again");
                }
                own.flatMap(state -> OpenTransaction.of(partition, state))
                        .ifPresentOrElse(open -> requireNotHanging(open, deadline), () -> proved(partition));
            } catch (AuthorizationException | UnsupportedVersionException refused) {
                unreadableTopics.add(partition.topic());
            }
        }
    }

    private void requireNotHanging(OpenTransaction open, Deadline deadline) {
        Optional<Ending> ending = open.endingIfHanging(transactionalId, log.admin(), deadline);
        if (ending.isPresent()) {
            throw open.hanging(
                    transactionalId, ending.get() == Ending.UNKNOWN ? fences.apply(open.epoch()) : ending.get());
        }
    }

    /**
     * Verifies the partitions in which the coordinator has ended the last transaction, and whose leader has not changed
     * since the last proof (proof 3). Without this, each write would wait for the open transactions of all other
     * producers.
     */
    private void compareLeaders(Set<TopicPartition> held, Deadline deadline) {
        if (held.isEmpty()) {
            return;
        }
        Set<TopicPartition> unmarked = producerId.isEmpty()
                ? held
                : deadline.await(log.admin()
                                .describeTransactions(List.of(transactionalId))
                                .description(transactionalId))
                        .topicPartitions();
        askForEnds(held, deadline);
        for (TopicPartition partition : held) {
            Known known = known(partition);
            if (!unmarked.contains(partition)
                    && known.leaderEpoch >= 0
                    && known.leaderEpoch == known.provedLeaderEpoch) {
                proved(partition);
            }
        }
    }

    private void proved(TopicPartition partition) {
        Known known = known(partition);
        known.needsProof = false;
        known.provedLeaderEpoch = known.leaderEpoch;
    }

    private Known known(TopicPartition partition) {
        return Objects.requireNonNull(partitions.get(partition));
    }

    private boolean isReadable(TopicPartition partition) {
        return producerId.isPresent() && !unreadableTopics.contains(partition.topic());
    }

    private RuntimeException unproved(Set<TopicPartition> unverified) {
        return unverified.stream()
                .filter(partition -> !isReadable(partition))
                .findAny()
                .<RuntimeException>map(partition -> new BlockedException(
                        "a transaction in " + partition + " has stayed open for the operation timeout, and the guard"
                                + " may not ask whether it is one of '" + transactionalId + "', which a write would"
                                + " commit or abort along with its own records",
                        "grant Read on the topic, or run kafka-transactions.sh find-hanging and see "
                                + OpenTransaction.GUIDE))
                .orElseGet(() -> new TimeoutException("the last transaction has no marker in " + some(unverified)));
    }

    private static String some(Collection<TopicPartition> partitions) {
        List<String> names =
                partitions.stream().map(String::valueOf).sorted().limit(8).toList();
        return String.join(", ", names) + (partitions.size() > names.size() ? " and others" : "");
    }
}
