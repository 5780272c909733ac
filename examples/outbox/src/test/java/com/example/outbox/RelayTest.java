package com.example.outbox;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.fixtures.KafkaBroker;
import io.mandate.postgres.Postgres;
import io.mandate.testkit.StoreProcess;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two relays as processes. In each round the owner of partition 0 fails, and a row commits long after its insert. */
@Tag("servers")
@Tag("rehearsal")
class RelayTest {
    private static final Pattern OWNER = Pattern.compile("relays partition 0 of outbox with token (\\d+)");

    /** While the test holds this lock, a relay stops between its commit in Kafka and the deletion of the batch. */
    private static final String HOLD_DELETIONS = """
            CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql
              AS 'BEGIN PERFORM pg_advisory_xact_lock_shared(1); RETURN OLD; END';
            CREATE TRIGGER hold BEFORE DELETE ON outbox FOR EACH ROW WHEN (OLD.part = 0) EXECUTE FUNCTION hold()""";

    private interface Fault {
        void strike() throws Exception;
    }

    private final List<StoreProcess> relays = new ArrayList<>();

    @AutoClose
    private KafkaBroker kafka;

    @AutoClose
    private EmbeddedPostgres postgres;

    private Connection connection;
    private Traffic traffic;

    @BeforeEach
    void start() throws Exception {
        kafka = KafkaBroker.start();
        postgres = Postgres.start();
        connection = postgres.getPostgresDatabase().getConnection();
        execute(Files.readString(Path.of("schema.sql")));
        execute(HOLD_DELETIONS);
        traffic = new Traffic(connection, kafka.bootstrapServers());
        relays.add(RelayProcess.start("one", postgres, kafka.bootstrapServers()));
        relays.add(RelayProcess.start("two", postgres, kafka.bootstrapServers()));
        traffic.flowThroughAllPartitions();
    }

    @AfterEach
    void stop() throws Exception {
        for (StoreProcess relay : relays) {
            System.out.println(Files.readString(relay.log()));
            relay.close();
        }
        if (traffic != null) {
            traffic.close();
            connection.close();
        }
    }

    @Test
    void eachRowArrivesOnceAndInOrderThroughAPauseAndAKill() throws Exception {
        run(List.of(this::pause, this::killBetweenKafkaAndTheTable));
    }

    @Test
    @Tag("long")
    void throughTwentyPausesAndTwentyKills() throws Exception {
        List<Fault> faults = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            faults.addAll(List.of(this::pause, this::killBetweenKafkaAndTheTable, this::pause, this::kill));
        }
        run(faults);
    }

    private void run(List<Fault> faults) throws Exception {
        try (Connection slow = postgres.getPostgresDatabase().getConnection()) {
            slow.setAutoCommit(false);
            for (Fault fault : faults) {
                for (StoreProcess relay : relays) {
                    if (!relay.isAlive()) {
                        relay.restart();
                    }
                }
                traffic.insert(slow, "slow");
                fault.strike();
                slow.commit();
            }
        }
        // What a relay sent twice would come before these last rows.
        traffic.flowThroughAllPartitions();
        int rows = traffic.awaitAllRows();
        eventually("the outbox is empty", Traffic.LIMIT, () -> exists("SELECT 1 FROM outbox"), any -> !any);
        System.out.println(rows + " rows arrived once and in order through " + faults.size() + " faults");
    }

    private void pause() throws Exception {
        StoreProcess owner = owner();
        owner.freeze();
        traffic.flowThroughAllPartitions();
        owner.thaw();
        traffic.flowThroughAllPartitions();
    }

    private void kill() throws Exception {
        owner().kill();
        traffic.flowThroughAllPartitions();
    }

    private void killBetweenKafkaAndTheTable() throws Exception {
        execute("SELECT pg_advisory_lock(1)");
        traffic.flowUntil(
                "a relay is about to delete its batch",
                () -> exists("SELECT 1 FROM pg_locks WHERE locktype = 'advisory' AND NOT granted"));
        owner().kill();
        execute("SELECT pg_advisory_unlock(1)");
        traffic.flowThroughAllPartitions();
    }

    /** The relay that has printed the largest token for partition 0. */
    private StoreProcess owner() throws IOException {
        return latestToken(relays.get(0)) > latestToken(relays.get(1)) ? relays.get(0) : relays.get(1);
    }

    private static long latestToken(StoreProcess relay) throws IOException {
        return OWNER.matcher(Files.readString(relay.log()))
                .results()
                .mapToLong(line -> Long.parseLong(line.group(1)))
                .max()
                .orElse(0);
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private boolean exists(String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            return rows.next();
        }
    }
}
