package io.mandate.guard.kafka;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * A Kafka transaction that has records in a partition but no commit or abort marker there yet, and so blocks
 * {@code read_committed} consumers.
 *
 * <p>The transaction hangs if its coordinator will never send the marker, as after KAFKA-20734. The guard detects and
 * reports that, but leaves the repair to the operator: an abort could discard an acknowledged write, and a client
 * cannot be sure that its commit succeeds.
 */
record OpenTransaction(TopicPartition partition, Epoch epoch, long startOffset) {
    static final String NOT_ENDED = " has not ended within the operation timeout";

    static final String GUIDE = "\"A hanging transaction\" in docs/library/guards/kafka.md";

    /** Returns the partition's earliest open transaction, which is the one that blocks consumers. */
    static Optional<OpenTransaction> firstIn(TopicPartition partition, Admin admin, Deadline deadline) {
        return allIn(partition, admin, deadline).min(Comparator.comparingLong(OpenTransaction::startOffset));
    }

    private static Stream<OpenTransaction> allIn(TopicPartition partition, Admin admin, Deadline deadline) {
        var producers = admin.describeProducers(List.of(partition)).partitionResult(partition);
        return deadline.await(producers).activeProducers().stream().flatMap(state -> of(partition, state).stream());
    }

    static Optional<OpenTransaction> of(TopicPartition partition, ProducerState state) {
        Epoch epoch = new Epoch(state.producerId(), state.producerEpoch());
        return state.currentTransactionStartOffset().stream()
                .mapToObj(offset -> new OpenTransaction(partition, epoch, offset))
                .findAny();
    }

    /**
     * Looks up this producer's transactional id at all coordinators, and checks whether the transaction hangs. An
     * unknown producer does not count as hanging, because ACLs may hide its id.
     *
     * @throws BlockedException if it is proved to hang
     */
    void requireNotHanging(Admin admin, Deadline deadline) {
        var ofProducer = new ListTransactionsOptions().filterProducerIds(List.of(epoch.producerId()));
        for (TransactionListing listed :
                deadline.await(admin.listTransactions(ofProducer).all())) {
            requireNotHanging(listed.transactionalId(), admin, deadline);
        }
    }

    /**
     * Checks whether this transaction belongs to the given transactional id, and hangs.
     *
     * @throws BlockedException if both are proved
     */
    void requireNotHanging(String transactionalId, Admin admin, Deadline deadline) {
        Optional<Ending> ending = endingIfHanging(transactionalId, admin, deadline);
        if (ending.isPresent()) {
            throw hanging(transactionalId, ending.get());
        }
    }

    /**
     * Checks whether this transaction hangs, and if so returns how the coordinator ended it. A coordinator lists a
     * partition as part of a transaction from before the first record is written there until after the marker is
     * written. So a transaction hangs if it is open both before and after a moment at which the partition is not
     * listed. A lagging former leader may still report it as open, so the last stable offset, which only the leader
     * reports, must confirm it.
     *
     * @return empty unless it is proved to hang, and to belong to this id
     */
    Optional<Ending> endingIfHanging(String transactionalId, Admin admin, Deadline deadline) {
        TransactionDescription known = deadline.await(
                admin.describeTransactions(List.of(transactionalId)).description(transactionalId));
        boolean hangs = known.producerId() == epoch.producerId()
                && !known.topicPartitions().contains(partition)
                && stableEnd(admin, deadline) <= startOffset
                && allIn(partition, admin, deadline).anyMatch(this::equals);
        return hangs ? Optional.of(Ending.of(epoch, known)) : Optional.empty();
    }

    private long stableEnd(Admin admin, Deadline deadline) {
        var options = new ListOffsetsOptions(IsolationLevel.READ_COMMITTED);
        var ends = admin.listOffsets(Map.of(partition, OffsetSpec.latest()), options);
        return deadline.await(ends.partitionResult(partition)).offset();
    }

    BlockedException hanging(String transactionalId, Ending ending) {
        String hangs = describe() + " hangs: the coordinator of its id '" + transactionalId + "' has ";
        String lost = " it, but Kafka has lost the marker (KAFKA-20734)";
        return switch (ending) {
            case COMMITTED ->
                new BlockedException(
                        hangs + "committed" + lost,
                        "an abort would lose a confirmed write, so commit it as " + GUIDE + " shows");
            case ABORTED -> new BlockedException(hangs + "aborted" + lost, abortion());
            case UNKNOWN -> new BlockedException(hangs + "ended" + lost, abortionIfHarmless());
        };
    }

    BlockedException stillOpen() {
        return new BlockedException(
                describe() + NOT_ENDED,
                "wait for its producer's transaction.timeout.ms; if it stays open, " + abortionIfHarmless());
    }

    private String describe() {
        return "the transaction of producer " + epoch.producerId() + ", epoch " + epoch.number() + ", at offset "
                + startOffset + " of " + partition;
    }

    private String abortionIfHarmless() {
        return "find out by " + GUIDE + " whether it was committed, and if not, " + abortion();
    }

    private String abortion() {
        return "run kafka-transactions.sh --bootstrap-server BROKER abort --topic " + partition.topic()
                + " --partition " + partition.partition() + " --start-offset " + startOffset;
    }
}
