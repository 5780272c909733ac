package io.mandate.guard.kafka;

import io.mandate.election.Term;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.NestedWrites;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * A guard that writes records and consumer offsets to Kafka in transactions that a stale leader cannot commit.
 * Consumers must read with {@code isolation.level=read_committed}; otherwise they also see the records of refused
 * writes.
 *
 * <pre>{@code
 * try (KafkaGuard<String, String> guard = KafkaGuard.on(settings, new StringSerializer(), new StringSerializer())
 *         .resource("invoices")
 *         .build()) {
 *     guard.runOnce(term, "invoice-7", draft -> draft.send(new ProducerRecord<>("invoices", "7", invoice)));
 * }
 * }</pre>
 *
 * <p>A resource is a name for everything that the leaders of one election write, to any topics. The resource's fence
 * and its completed operations are kept in a compacted topic, and are written in the same transaction as the records.
 * The largest fencing token decides who may write, not the last caller of {@code initTransactions}. If a stale leader
 * has fenced the current leader's producer, the current leader creates a new producer and runs its work again.
 *
 * <p>This class is thread-safe. Writes run one at a time, except that a later term does not wait for the write of an
 * earlier term. Two guards for the same resource are safe, but they keep fencing each other's producers, so share one
 * guard.
 *
 * @param <K> the type of the records' keys
 * @param <V> the type of the records' values
 * @apiNote For applications.
 */
public final class KafkaGuard<K, V> implements Guard<KafkaDraft<K, V>>, AutoCloseable {
    private final Clients clients;
    private final FenceTopic topic;
    private final String resource;
    private final Duration timeout;
    private final int operationsKept;
    private final Supplier<KafkaDraft<K, V>> drafts;
    private final NestedWrites nestedWrites;

    private final AtomicReference<WriteQueue> current;
    private volatile boolean closed;

    /**
     * A producer, and the lock on which writes wait for it. If an earlier term's write holds the lock, a later term
     * replaces the whole queue instead of waiting.
     */
    private static final class WriteQueue {
        private final ReentrantLock lock = new ReentrantLock(true);
        private final Transactions transactions;

        /** The token of the write that holds the lock and has passed the fence; otherwise {@link Long#MAX_VALUE}. */
        private volatile long token = Long.MAX_VALUE;

        WriteQueue(Transactions transactions) {
            this.transactions = transactions;
        }
    }

    /** The result of one run of the work, and the operation records to commit together with its draft. */
    private record Prepared<T extends @Nullable Object>(T result, List<ProducerRecord<byte[], byte[]>> operations) {}

    private interface Preparation<K, V, T extends @Nullable Object> {
        Prepared<T> run(ResourceState state, KafkaDraft<K, V> draft) throws Exception;
    }

    KafkaGuard(
            Clients clients,
            FenceTopic topic,
            String resource,
            Duration timeout,
            int operationsKept,
            Supplier<KafkaDraft<K, V>> drafts,
            NestedWrites nestedWrites) {
        this.clients = clients;
        this.topic = topic;
        this.resource = resource;
        this.timeout = timeout;
        this.operationsKept = operationsKept;
        this.drafts = drafts;
        this.nestedWrites = nestedWrites;
        this.current = new AtomicReference<>(newQueue());
    }

    private WriteQueue newQueue() {
        return new WriteQueue(new Transactions(clients, topic, resource, timeout));
    }

    /**
     * Returns a builder for a guard on the Kafka cluster that the settings describe.
     *
     * @param settings the producer settings, with at least {@code bootstrap.servers} and without
     *     {@code transactional.id}. The clients that read the fence use the same connection settings and credentials
     * @param keys the serializer for keys, which the caller configures and closes
     * @param values the serializer for values, which the caller configures and closes
     */
    public static <K, V> KafkaGuardBuilder<K, V> on(Map<String, ?> settings, Serializer<K> keys, Serializer<V> values) {
        return new KafkaGuardBuilder<>(Map.copyOf(settings), keys, values);
    }

    /**
     * Creates the fence topic if it does not exist. The topic gets three replicas, or the cluster's default if that is
     * larger, or one replica on each broker if there are fewer than three brokers. If the cluster refuses a topic
     * setting and its own default is safe, that setting is omitted.
     *
     * @throws GuardException if the topic cannot be created, or the topic or the cluster has settings that are unsafe
     *     for the guard
     */
    public void createTopic() {
        Deadline deadline = Deadline.after(timeout);
        try {
            Admin admin = KafkaFailure.from(clients::admin);
            try {
                TopicCreation creation = new TopicCreation(topic, clients.transactionalId(), admin, deadline);
                // Retry, because a broker learns of a new topic only a moment after it was created.
                Retries.until(deadline, resource, () -> {
                    KafkaFailure.fromRunning(creation::createUnlessPresent);
                    return true;
                });
            } finally {
                Clients.release(() -> admin.close(Duration.ZERO));
            }
        } catch (KafkaFailure failure) {
            String remedy = failure.cause() instanceof BlockedException
                    ? failure.remedy()
                    : "check bootstrap.servers, the credentials and the permission to create it";
            throw new GuardException(
                    "the topic " + topic.name() + " could not be created: " + failure.getMessage() + "; " + remedy,
                    failure.cause());
        }
    }

    @Override
    public <T extends @Nullable Object> T update(Term term, GuardedWork<KafkaDraft<K, V>, T> work) {
        return this.<T>write(term, (state, draft) -> new Prepared<T>(work.run(draft), List.of()));
    }

    @Override
    public String once(Term term, String operationId, GuardedWork<KafkaDraft<K, V>, String> operation) {
        Guard.requireName("operation id", operationId);
        return write(term, (state, draft) -> {
            Optional<String> before = state.resultOf(operationId);
            if (before.isPresent()) {
                return new Prepared<>(before.get(), List.of());
            }
            String result = Guard.requireResult(operationId, operation.run(draft));
            return new Prepared<>(result, state.recordsOf(operationId, result, operationsKept));
        });
    }

    private <T extends @Nullable Object> T write(Term term, Preparation<K, V, T> preparation) {
        nestedWrites.refuse(term);
        Deadline deadline = Deadline.after(timeout);
        try {
            WriteQueue queue = lockCurrentQueue(term, deadline);
            try {
                return Retries.<T>until(deadline, resource, () -> attempt(queue, term, preparation, deadline));
            } finally {
                leave(queue);
            }
        } catch (KafkaFailure failure) {
            if (Thread.currentThread().isInterrupted()) {
                throw GuardException.unchecked(resource, term, new InterruptedException());
            }
            String tried = failure.isTransient() ? "no success within " + timeout.toMillis() + " ms: " : "";
            throw GuardException.nothingWritten(
                    resource, tried + failure.getMessage() + "; " + failure.remedy(), failure.cause());
        }
    }

    private WriteQueue lockCurrentQueue(Term term, Deadline deadline) throws KafkaFailure {
        while (true) {
            WriteQueue queue = Objects.requireNonNull(current.get());
            if (queue.lock.isHeldByCurrentThread()) {
                throw new IllegalStateException("a write to " + resource
                        + " began within the work of another write: use that write's draft, or write after the work");
            }
            if (queue.token < term.token()) {
                Retries.until(deadline, resource, () -> {
                    queue.transactions.requireAdmitted(term, deadline);
                    return true;
                });
                current.compareAndSet(queue, newQueue());
                endSessionIfUnused(queue);
            } else {
                lock(queue, term, deadline);
                if (current.get() == queue) {
                    return queue;
                }
                leave(queue);
            }
        }
    }

    private void leave(WriteQueue queue) {
        queue.token = Long.MAX_VALUE;
        queue.lock.unlock();
        endSessionIfUnused(queue);
    }

    private void lock(WriteQueue queue, Term term, Deadline deadline) {
        try {
            if (!queue.lock.tryLock(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) {
                String why = "other writes of this guard took " + timeout.toMillis() + " ms; shorten their work";
                throw GuardException.nothingWritten(resource, why, null);
            }
        } catch (InterruptedException interrupted) {
            throw GuardException.unchecked(resource, term, interrupted);
        }
    }

    private <T extends @Nullable Object> T attempt(
            WriteQueue queue, Term term, Preparation<K, V, T> preparation, Deadline deadline) throws KafkaFailure {
        if (closed) {
            throw new IllegalStateException("the guard of " + resource + " is closed: build another one");
        }
        ResourceState state = queue.transactions.admit(term, deadline);
        queue.token = term.token();
        KafkaDraft<K, V> draft = drafts.get();
        Prepared<T> prepared;
        try {
            prepared = nestedWrites.<Prepared<T>, Exception>run(term, () -> preparation.run(state, draft));
        } catch (Exception failed) {
            throw GuardException.unchecked(resource, term, failed);
        } finally {
            draft.end();
        }
        // Give the transaction a new deadline, so that slow work does not use up its time.
        queue.transactions.commit(term, draft, prepared.operations(), Deadline.after(timeout));
        return prepared.result();
    }

    /**
     * Closes the guard and its producer. If a write is in progress, this method returns at once, and the producer is
     * closed when that write ends.
     */
    @Override
    public void close() {
        closed = true;
        endSessionIfUnused(Objects.requireNonNull(current.get()));
    }

    private void endSessionIfUnused(WriteQueue queue) {
        if ((closed || current.get() != queue) && !queue.lock.isHeldByCurrentThread() && queue.lock.tryLock()) {
            try {
                queue.transactions.endSession();
            } finally {
                queue.lock.unlock();
            }
        }
    }
}
