package io.mandate.guard.kafka;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.TopicPartition;

/**
 * A transaction that has records in a partition, but no marker of its end, so that readers stop before it.
 *
 * <p>It hangs if its coordinator will never send the marker, as after KAFKA-20734. The guard does not abort it then:
 * the lost marker may be that of a commit, whose records are visible in other partitions already. An abort would take
 * back their fence and their operation.
 */
record OpenTransaction(TopicPartition partition, long producerId, long startOffset) {
    /** The one that holds up readers. */
    static Optional<OpenTransaction> firstIn(TopicPartition partition, Admin admin, Deadline deadline) {
        var producers = admin.describeProducers(List.of(partition)).partitionResult(partition);
        return deadline.await(producers).activeProducers().stream()
                .flatMap(producer -> producer.currentTransactionStartOffset().stream()
                        .mapToObj(offset -> new OpenTransaction(partition, producer.producerId(), offset)))
                .min(Comparator.comparingLong(OpenTransaction::startOffset));
    }

    /**
     * A coordinator lists a partition from before the first record until after the marker. So a transaction hangs if it
     * is open both before and after a moment without that entry. An unknown producer proves nothing, because ACLs may
     * hide its id.
     *
     * @throws UnreadableTopicException if it is proved to hang
     */
    void requireNotHanging(Admin admin, Deadline deadline) {
        var ofProducer = new ListTransactionsOptions().filterProducerIds(List.of(producerId));
        for (TransactionListing listed :
                deadline.await(admin.listTransactions(ofProducer).all())) {
            String id = listed.transactionalId();
            var known = deadline.await(admin.describeTransactions(List.of(id)).description(id));
            if (!known.topicPartitions().contains(partition)
                    && firstIn(partition, admin, deadline).equals(Optional.of(this))) {
                throw new UnreadableTopicException(
                        describe() + " hangs: the coordinator of its id '" + id + "' will not end it", remedy());
            }
        }
    }

    UnreadableTopicException stillOpen() {
        return new UnreadableTopicException(
                describe() + " has not ended within the operation timeout",
                "wait for its producer's transaction.timeout.ms; if it stays open, " + remedy());
    }

    private String describe() {
        return "the transaction of producer " + producerId + " at offset " + startOffset + " of the fence topic "
                + partition.topic();
    }

    private String remedy() {
        return "see in docs/library/guards/kafka.md what an abort can lose, and then run kafka-transactions.sh"
                + " --bootstrap-server BROKER abort --topic " + partition.topic() + " --partition "
                + partition.partition() + " --start-offset " + startOffset;
    }
}
