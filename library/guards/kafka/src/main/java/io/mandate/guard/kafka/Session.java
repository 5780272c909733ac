package io.mandate.guard.kafka;

import io.mandate.election.guard.Fence;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;

/**
 * One transactional Kafka producer, together with the resource's state as it was read after the producer's
 * {@code initTransactions}. A successful commit proves that no other producer has taken the transactional id since, and
 * therefore that the cached state was current.
 *
 * <p>A session must be closed after its first failure. After an aborted transaction, a producer may obtain a new epoch
 * by itself even though another producer held the id in between, and would then commit on top of stale state.
 */
final class Session implements AutoCloseable {
    /**
     * How long closing may take to abort an open transaction. After that, the next session or the transaction's timeout
     * aborts it.
     */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    /** The timeout of the search that finds out whether a hanging transaction was committed or aborted. */
    private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(10);

    private final String id = randomId();
    private final Producer<byte[], byte[]> producer;
    private final Clients.Routing routing;
    private final LateCheck lateCheck;
    private final FenceLog log;
    private final ResourceState state;
    private final Indexer indexer;
    private final Markers markers;
    private final OffsetMarkers offsetMarkers;

    /** The epoch of the next transaction, or null if the cluster does not report it. */
    private @Nullable Epoch epoch;

    private boolean exhausted;

    /** The guard's own records, with their offsets, in a transaction that was sent but is not yet committed. */
    record Sent(List<ProducerRecord<byte[], byte[]>> own, List<RecordMetadata> offsets) {}

    /**
     * Checks a topic when a transaction's first record for it has passed the interceptors, which may change the topic.
     */
    private static final class LateCheck implements Clients.BeforeRecord {
        private Clients.BeforeRecord step = topic -> {};

        @Override
        public void forTopic(String topic) {
            step.forTopic(topic);
        }
    }

    private Session(
            Clients clients,
            Producer<byte[], byte[]> producer,
            LateCheck lateCheck,
            @Nullable Epoch epoch,
            FenceLog log,
            Reading reading) {
        this.producer = producer;
        this.routing = clients.routing();
        this.lateCheck = lateCheck;
        this.epoch = epoch;
        this.log = log;
        this.state = reading.state();
        this.indexer = new Indexer(log, state.resource(), reading);
        OptionalLong producerId = epoch == null ? OptionalLong.empty() : OptionalLong.of(epoch.producerId());
        this.markers = new Markers(log, clients.transactionalId(), producerId, this::endingOf);
        this.offsetMarkers = new OffsetMarkers(log.admin(), clients.transactionalId());
    }

    private static String randomId() {
        return HexFormat.of().toHexDigits(UUID.randomUUID().getLeastSignificantBits());
    }

    /**
     * Starts a session. It fences all earlier producers of the resource, which ends their last transaction, and only
     * then reads the fence topic to its end.
     *
     * @param log is closed with the session; if this method fails, the caller must close it
     */
    static Session begin(Clients clients, FenceLog log, Reading reading, Deadline deadline) {
        log.requireNotHanging(clients.transactionalId(), deadline);
        LateCheck lateCheck = new LateCheck();
        Producer<byte[], byte[]> producer = clients.producer(lateCheck);
        try {
            producer.initTransactions();
            Epoch epoch = epochOf(clients.transactionalId(), log, deadline);
            log.read(reading, log.end(deadline), deadline);
            return new Session(clients, producer, lateCheck, epoch, log, reading);
        } catch (RuntimeException | Error failed) {
            Clients.release(() -> producer.close(Duration.ZERO));
            throw failed;
        }
    }

    /**
     * Asks the coordinator for the producer's epoch, and returns null if it refuses to tell. If another producer has
     * taken the id meanwhile, the result is that producer's epoch, but this session will then never commit.
     */
    private static @Nullable Epoch epochOf(String transactionalId, FenceLog log, Deadline deadline) {
        try {
            TransactionDescription known = deadline.await(
                    log.admin().describeTransactions(List.of(transactionalId)).description(transactionalId));
            return new Epoch(known.producerId(), known.producerEpoch());
        } catch (AuthorizationException | UnsupportedVersionException refused) {
            return null;
        }
    }

    ResourceState state() {
        return state;
    }

    FenceRecord next(Fence admitted) {
        return state.latest().next(admitted, id);
    }

    /**
     * Waits until earlier transactions have their markers in the draft's partitions, and returns the records to send.
     */
    List<ProducerRecord<byte[], byte[]>> prepare(KafkaDraft<?, ?> draft, Deadline deadline) {
        Placement placement;
        if (routing == Clients.Routing.INTERCEPTORS) {
            placement = new Placement(draft.records(), Set.of());
            Set<String> checked = new HashSet<>(Set.of(log.partition().topic()));
            lateCheck.step = topic -> {
                if (checked.add(topic)) {
                    markers.await(Placement.allOf(producer.partitionsFor(topic)), deadline);
                }
            };
        } else {
            placement = Placement.of(draft.records(), producer::partitionsFor, routing == Clients.Routing.KEY);
        }
        markers.await(placement.partitions(), deadline);
        offsetMarkers.await(draft.offsets(), deadline);
        return placement.records();
    }

    /** The guard's own records for the next transaction: the operations, an index if one is due, and the fence. */
    List<ProducerRecord<byte[], byte[]>> own(
            List<ProducerRecord<byte[], byte[]>> operations, FenceRecord fence, Deadline deadline) {
        List<ProducerRecord<byte[], byte[]>> own = new ArrayList<>(operations);
        // Count two more offsets, for the fence record and the commit marker.
        indexer.next(operations.size() + 2, state, deadline).ifPresent(own::add);
        own.add(state.recordOf(fence, epoch));
        return own;
    }

    /**
     * Begins a transaction, and returns when the brokers have all of it. Without {@link #commit} it never takes effect.
     *
     * @param own the guard's records, sent last because they hold up the readers of all fences until the commit
     */
    Sent send(
            List<ProducerRecord<byte[], byte[]>> records,
            List<KafkaDraft.Consumed> offsets,
            List<ProducerRecord<byte[], byte[]>> own,
            Deadline deadline) {
        producer.beginTransaction();
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        records.forEach(record -> sent.add(send(record, deadline)));
        offsets.forEach(consumed -> producer.sendOffsetsToTransaction(consumed.offsets(), consumed.group()));
        own.forEach(record -> sent.add(send(record, deadline)));
        List<RecordMetadata> placed = markers.awaitWritten(sent, deadline);
        return new Sent(own, placed.subList(records.size(), placed.size()));
    }

    private Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Deadline deadline) {
        Future<RecordMetadata> sent = producer.send(record);
        if (sent.isDone() || deadline.hasPassed()) {
            // Fail at the first error. Otherwise each further record for a missing topic would block again.
            deadline.await(sent);
        }
        return sent;
    }

    /**
     * Commits the transaction, and applies its records to the cached state. An exception leaves the outcome unknown:
     * the client may have retried a commit that had succeeded, and that retry may have been fenced.
     */
    void commit(Sent sent) {
        producer.commitTransaction();
        for (int i = 0; i < sent.own().size(); i++) {
            ProducerRecord<byte[], byte[]> record = sent.own().get(i);
            state.apply(
                    record.key(),
                    record.value(),
                    record.headers(),
                    sent.offsets().get(i).offset());
        }
        if (epoch != null) {
            epoch = epoch.next().orElse(null);
            exhausted = epoch == null;
        }
    }

    /**
     * Returns whether the producer has used up its epochs, and so is about to get another producer id. Only a new
     * session would learn that id.
     */
    boolean isExhausted() {
        return exhausted;
    }

    /**
     * Finds out how a transaction ended, by searching the resource's latest fence records for the record of that
     * transaction, or for those just before and after it.
     */
    private Ending endingOf(Epoch transaction) {
        Deadline deadline = Deadline.after(SEARCH_TIMEOUT);
        NavigableMap<Long, Epoch> committed = new TreeMap<>();
        log.search(0, log.stableEnd(deadline), deadline, record -> {
            Optional<ResourceState.Commit> commit = state.commitIn(record);
            commit.ifPresent(found -> committed.put(found.version(), found.epoch()));
            return commit.isPresent() && !transaction.precedes(commit.get().epoch());
        });
        return Ending.of(transaction, committed, state.latest().version());
    }

    @Override
    public void close() {
        Clients.release(() -> producer.close(CLOSE_TIMEOUT));
        log.close();
    }
}
