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

    /** Runs within {@code send}, after the interceptors. What it throws fails the record. */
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

    /** Closes a client even on an interrupted thread, and does not throw: the outcome of a write is known by now. */
    static void release(Runnable closing) {
        boolean interrupted = Thread.interrupted();
        try {
            closing.run();
        } catch (RuntimeException failed) {
            // The client has logged it, and has freed what it could.
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
