package com.example.outbox;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.Term;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.partition.Partition;
import io.mandate.election.partition.PartitionMembership;
import io.mandate.election.partition.PartitionWork;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.election.store.LeaseStore;
import io.mandate.guard.kafka.KafkaGuard;
import io.mandate.store.jdbc.JdbcOptions;
import io.mandate.store.jdbc.JdbcStore;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.sql.DataSource;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Sends each row of the table in schema.sql to Kafka once, and the rows of a key in order. Any number of relays share
 * the table's partitions: {@code Relay JDBC_URL BOOTSTRAP_SERVERS NAME}.
 */
public final class Relay implements PartitionWork {
    private static final int PARTITIONS = 4;
    private static final Duration TTL = Duration.ofSeconds(5);
    private static final long IDLE_MILLIS = 100;

    private final DataSource database;
    private final Map<String, String> producerSettings;

    private Relay(DataSource database, String bootstrapServers) {
        this.database = database;
        this.producerSettings = Map.of("bootstrap.servers", bootstrapServers);
    }

    public static void main(String[] arguments) throws InterruptedException {
        try (HikariDataSource database = new HikariDataSource();
                LeaseStore store = JdbcStore.open(arguments[0], JdbcOptions.DEFAULT)) {
            database.setJdbcUrl(arguments[0]);
            database.setMaximumPoolSize(PARTITIONS);
            Relay relay = new Relay(database, arguments[1]);
            relay.createFences();
            try (PartitionMembership member = PartitionedWorkload.of(store, "outbox", PARTITIONS)
                    .member(arguments[2])
                    .ttl(TTL)
                    .join(relay)) {
                member.joined().join();
                Thread.currentThread().join(); // until the process is stopped, which hands the partitions over
            }
        }
    }

    private void createFences() {
        tableGuard(0).createTables();
        try (KafkaGuard<String, String> kafka = kafkaGuard(0)) {
            kafka.createTopic();
        }
    }

    /** If this throws, the partition is taken again a second later, and the claimed batch is repeated. */
    @Override
    public void run(Partition partition) throws SQLException, InterruptedException {
        Term term = partition.term();
        Outbox outbox = new Outbox(partition.index());
        JdbcGuard table = tableGuard(partition.index());
        try (KafkaGuard<String, String> kafka = kafkaGuard(partition.index())) {
            kafka.fence(term); // aborts what the last owner has left open, for which consumers wait
            System.out.println("relays " + partition);
            while (!partition.drainRequested().isDone()) {
                List<Outbox.Row> rows = isEmpty(outbox) ? List.of() : table.update(term, outbox::claim);
                if (rows.isEmpty()) {
                    Thread.sleep(IDLE_MILLIS);
                    continue;
                }
                // A relay may die between these two writes. Its successor then finds the batch, and Kafka its id.
                UUID batch = rows.get(0).batch();
                kafka.runOnce(term, batch.toString(), draft -> {
                    for (Outbox.Row row : rows) {
                        draft.send(new ProducerRecord<>(row.topic(), row.key(), row.payload()));
                    }
                });
                table.update(term, connection -> outbox.delete(connection, batch));
            }
        }
    }

    /** Without the guard, so that an idle relay writes nothing. */
    private boolean isEmpty(Outbox outbox) throws SQLException {
        try (Connection connection = database.getConnection()) {
            return outbox.isEmpty(connection);
        }
    }

    /** Tokens are comparable only within a partition, so each is a resource of its own. */
    private JdbcGuard tableGuard(int partition) {
        return JdbcGuard.on(database).resource("outbox-" + partition).build();
    }

    private KafkaGuard<String, String> kafkaGuard(int partition) {
        return KafkaGuard.on(producerSettings, new StringSerializer(), new StringSerializer())
                .resource("outbox-" + partition)
                .build();
    }
}
