package io.mandate.guard.kafka;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecords;

/**
 * Refuses clients from before Kafka 4.0. Their producers keep one epoch for all transactions, whatever the cluster
 * supports, so a delayed commit can end the next transaction halfway (KIP-890).
 */
final class ClientVersion {
    private ClientVersion() {}

    /** @throws IllegalStateException if the client on the class path is too old */
    static void requireSafe() {
        // Look for a method that was added in 4.0, because a shaded jar may lack the file with the version.
        if (Stream.of(ConsumerRecords.class.getMethods())
                .noneMatch(method -> method.getName().equals("nextOffsets"))) {
            throw new IllegalStateException("kafka-clients has version " + found() + ", with which a delayed request"
                    + " can commit half a transaction: use 4.0 or later; in Spring Boot 3, set the property"
                    + " kafka.version");
        }
    }

    /** The version as the client's jar gives it, or "unknown". */
    static String found() {
        Properties properties = new Properties();
        try (InputStream file = ConsumerRecords.class.getResourceAsStream("/kafka/kafka-version.properties")) {
            if (file != null) {
                properties.load(file);
            }
        } catch (IOException unreadable) {
            // Ignore the failure, because the version is only used in a message.
        }
        return properties.getProperty("version", "unknown").strip();
    }
}
