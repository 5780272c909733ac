package io.mandate.verify.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.demo.FileLedger;
import io.mandate.demo.Ledger;
import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.Term;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.guard.file.FileGuard;
import io.mandate.election.guard.http.ObjectGuard;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import io.mandate.fixtures.Ensemble;
import io.mandate.fixtures.ServedStore;
import io.mandate.fixtures.http.ObjectServer;
import io.mandate.postgres.Postgres;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Does what "If somebody deletes the records" in docs/library/stores/index.md says, for each guard. */
@Timeout(120)
@Tag("slow")
class DeletedRecordsTest {
    private static final long LEADS_SECONDS_MAX = 60;

    private static EmbeddedPostgres database;

    private interface Step {
        void run() throws Exception;
    }

    private interface Work {
        void run(Term term) throws Exception;
    }

    @BeforeAll
    static void start() throws IOException {
        database = Postgres.start();
    }

    @AfterAll
    static void stop() throws IOException {
        database.close();
    }

    private static String url() {
        return database.getJdbcUrl("postgres", "postgres");
    }

    private static void execute(String... statements) throws SQLException {
        try (Connection connection = database.getPostgresDatabase().getConnection();
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    private static void lead(String store, Work work) throws Exception {
        try (LeaseStore connected = Stores.open(store);
                Election election = Election.on(connected)
                        .name("deleted")
                        .ttl(Duration.ofSeconds(20))
                        .join();
                Leadership leadership = election.lead().get(LEADS_SECONDS_MAX, TimeUnit.SECONDS)) {
            work.run(leadership.term());
        }
    }

    private static void append(String store, Callable<Ledger> open) throws Exception {
        lead(store, term -> {
            Ledger ledger = open.call();
            assertThat(ledger.append(term, ledger.read(), "line")).isTrue();
        });
    }

    /** @param open as each new process does */
    private static void assertReset(String store, Callable<Ledger> open, Step deleteRecords, Work reset)
            throws Exception {
        append(store, open);
        append(store, open);
        deleteRecords.run();
        assertThatThrownBy(() -> append(store, open)).isInstanceOf(StaleTokenException.class);

        lead(store, reset);
        append(store, open);

        assertThat(open.call().lines()).hasSize(3);
    }

    @Test
    void theGuardOfADatabase() throws Exception {
        execute(PlainDatabaseLedger.TABLE, PlainDatabaseLedger.ROW);
        JdbcGuard guard =
                JdbcGuard.on(database.getPostgresDatabase()).resource("ledger").build();
        guard.createTables();

        assertReset(
                url(),
                () -> new DatabaseLedger(database.getPostgresDatabase(), guard),
                () -> execute("DELETE FROM mandate"),
                term -> execute("UPDATE mandate_fence SET token = 0 WHERE resource = 'ledger'"));
    }

    @Test
    void theGuardOfAnObject() throws Exception {
        HttpClient client = HttpClient.newHttpClient();
        try (ObjectServer server = new ObjectServer(ObjectServer.Tags.COUNTER)) {
            URI object = server.uri("ledger");

            assertReset(
                    url(),
                    () -> new ObjectLedger(ObjectGuard.on(client).build(object)),
                    () -> execute("DROP TABLE mandate"),
                    term -> storeWithToken0(client, object));
        }
    }

    private static void storeWithToken0(HttpClient client, URI object) throws IOException, InterruptedException {
        HttpResponse<byte[]> present =
                client.send(HttpRequest.newBuilder(object).build(), HttpResponse.BodyHandlers.ofByteArray());
        HttpRequest.Builder put =
                HttpRequest.newBuilder(object).PUT(HttpRequest.BodyPublishers.ofByteArray(present.body()));
        present.headers().map().forEach((name, values) -> {
            if (name.startsWith("x-amz-meta-") || name.equals("content-type") || name.equals("content-encoding")) {
                put.setHeader(name, values.get(0));
            }
        });
        put.setHeader("x-amz-meta-mandate-token", "0");
        client.send(put.build(), HttpResponse.BodyHandlers.discarding());
    }

    @Test
    void theGuardOfAFile(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("ledger");
        Path old = directory.resolve("old");
        try (ServedStore running = ServedStore.zooKeeper(Ensemble.start(1))) {
            assertReset(
                    running.address(),
                    () -> new FileLedger(FileGuard.at(file)),
                    () -> deleteZnodes(running.address()),
                    term -> {
                        Files.move(file, old);
                        Files.move(directory.resolve("ledger.versions"), directory.resolve("old.versions"));
                        FileGuard.at(file).write(term, 0, Files.readAllBytes(old));
                    });
        }
    }

    private static void deleteZnodes(String store) throws Exception {
        ZooKeeper client = new ZooKeeper(store.replace("zk://", ""), 10_000, event -> {});
        try {
            ZKUtil.deleteRecursive(client, "/mandate");
        } finally {
            client.close();
        }
    }
}
