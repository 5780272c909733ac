package io.mandate.guard.kafka;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;

/**
 * A factory for the Kafka producer, consumer and admin client that the guard uses. The caller closes each client. Tests
 * implement this interface to inject faults.
 */
interface Clients {
    /** What decides where the producer sends a record that names no partition. */
    enum Routing {
        /** Kafka's built-in partitioner, which hashes the key. */
        KEY,
        PARTITIONER,
        /** Producer interceptors, which may even change the topic or an explicit partition. */
        INTERCEPTORS
    }

    /** A hook that runs within the producer's {@code send}, after the interceptors. If it throws, the record fails. */
    interface BeforeRecord {
        void forTopic(String topic);
    }

    /** Creates a producer with the resource's transactional id. The caller initialises its transactions. */
    Producer<byte[], byte[]> producer(BeforeRecord step);

    /** Creates a {@code read_committed} consumer that belongs to no group. */
    Consumer<byte[], byte[]> consumer();

    Admin admin();

    String transactionalId();

    Routing routing();

    /**
     * Closes a client, even on an interrupted thread. It does not throw, because the outcome of a write is known by
     * then, and a failed close must not hide it.
     */
    static void release(Runnable closing) {
        boolean interrupted = Thread.interrupted();
        try {
            closing.run();
        } catch (RuntimeException failed) {
            // Ignore the failure. The client has logged it, and has freed what it could.
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
