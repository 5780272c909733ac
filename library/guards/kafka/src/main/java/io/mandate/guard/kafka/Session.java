package io.mandate.guard.kafka;

import io.mandate.election.guard.Fence;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;

/**
 * A producer, and the state that was read after it took the transactional id. As long as it can commit, no other
 * producer has taken the id, so the state is current.
 *
 * <p>A session must be closed after its first failure. To recover from an aborted transaction a producer may get a new
 * epoch by itself, even after another one had the id in between, and would then commit upon an outdated state.
 */
final class Session implements AutoCloseable {
    /** Closing aborts an open transaction. If that takes longer, the next session or the transaction's timeout does. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final String id = randomId();
    private final Producer<byte[], byte[]> producer;
    private final ResourceState state;

    private Session(Producer<byte[], byte[]> producer, ResourceState state) {
        this.producer = producer;
        this.state = state;
    }

    private static String randomId() {
        return HexFormat.of().toHexDigits(UUID.randomUUID().getLeastSignificantBits());
    }

    /** Fences all earlier producers of the resource, ends their last transaction, and only then reads. */
    static Session begin(Clients clients, FenceReader reader, Deadline deadline) {
        Producer<byte[], byte[]> producer = clients.producer();
        try {
            producer.initTransactions();
            return new Session(producer, reader.readAll(deadline));
        } catch (RuntimeException | Error failed) {
            Clients.release(() -> producer.close(Duration.ZERO));
            throw failed;
        }
    }

    ResourceState state() {
        return state;
    }

    FenceRecord next(Fence admitted) {
        return state.latest().next(admitted, id);
    }

    /**
     * Begins a transaction, and returns when the brokers have all of it. Without {@link #commit} it never takes effect.
     *
     * @param own the guard's records, sent last because they hold up the readers of all fences until the commit
     */
    void send(KafkaDraft<?, ?> draft, List<ProducerRecord<byte[], byte[]>> own, Deadline deadline) {
        producer.beginTransaction();
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        draft.records().forEach(record -> sent.add(send(record, deadline)));
        draft.offsets().forEach(consumed -> producer.sendOffsetsToTransaction(consumed.offsets(), consumed.group()));
        own.forEach(record -> sent.add(send(record, deadline)));
        sent.forEach(deadline::await);
    }

    private Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Deadline deadline) {
        Future<RecordMetadata> sent = producer.send(record);
        if (sent.isDone() || deadline.hasPassed()) {
            // Otherwise each further record for a missing topic would block for as long again.
            deadline.await(sent);
        }
        return sent;
    }

    /** No exception proves that it failed: a commit that is sent again after a lost answer may be refused as fenced. */
    void commit(List<ProducerRecord<byte[], byte[]>> own) {
        producer.commitTransaction();
        own.forEach(record -> state.apply(record.key(), record.value(), record.headers()));
    }

    @Override
    public void close() {
        Clients.release(() -> producer.close(CLOSE_TIMEOUT));
    }
}
