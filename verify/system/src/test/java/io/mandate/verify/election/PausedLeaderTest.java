package io.mandate.verify.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.fixtures.ConsulCluster;
import io.mandate.fixtures.Ensemble;
import io.mandate.fixtures.ServedStore;
import io.mandate.fixtures.http.ObjectServer;
import io.mandate.postgres.Postgres;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.TestedServer;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A leader is stopped between its last check and its write. When it wakes, each guard refuses the write; without a
 * guard, the resource accepts it. {@code ./dev test PausedLeaderTest#METHOD} also runs the long tests.
 */
@Tag("slow")
class PausedLeaderTest {
    @TempDir
    private static Path directory;

    @AutoClose
    private static ProcessCluster cluster;

    @AutoClose
    private static EmbeddedPostgres postgres;

    @AutoClose
    private static ObjectServer objects;

    /** Stores that hold elections and do not have the resource that the leaders write. */
    enum OtherStore {
        POSTGRESQL(Resource.OBJECT),
        KUBERNETES(Resource.DATABASE),
        ZOOKEEPER(Resource.FILE),
        CONSUL(Resource.OBJECT),
        DYNAMODB(Resource.FILE);

        final Resource resource;

        OtherStore(Resource resource) {
            this.resource = resource;
        }

        ServedStore start() throws Exception {
            return switch (this) {
                case POSTGRESQL -> ServedStore.postgres();
                case KUBERNETES -> ServedStore.kubernetes(Path.of(System.getenv("KUBECONFIG")));
                case ZOOKEEPER -> ServedStore.zooKeeper(Ensemble.start(1));
                case CONSUL -> ServedStore.consul(new ConsulCluster(1));
                case DYNAMODB -> ServedStore.dynamoDb();
            };
        }
    }

    private interface Places {
        String named(String name) throws SQLException;
    }

    @BeforeAll
    static void start() throws IOException {
        cluster = ProcessCluster.of(TestedServer.mandate(), 3, directory).start();
        objects = new ObjectServer(ObjectServer.Tags.COUNTER);
        postgres = Postgres.start();
    }

    private static String place(Resource resource, String name) throws SQLException {
        return switch (resource) {
            case FILE -> directory.resolve("ledger-" + name).toString();
            case OBJECT -> objects.uri("ledger-" + name).toString();
            case STORE -> "ledgers/" + name;
            case DATABASE -> database();
        };
    }

    private static String database() throws SQLException {
        try (Connection connection = postgres.getPostgresDatabase().getConnection();
                Statement statement = connection.createStatement()) {
            // Tokens of another store may be smaller.
            statement.execute("DROP TABLE IF EXISTS ledger, mandate_fence, mandate_operation");
            statement.execute(PlainDatabaseLedger.TABLE);
            statement.execute(PlainDatabaseLedger.ROW);
        }
        return postgres.getJdbcUrl("postgres", "postgres");
    }

    private static String mandate() {
        return "etcd://" + String.join(",", cluster.endpoints());
    }

    private static PausedLeaderRun.Report run(
            String store, LedgerKind resource, Places places, boolean guarded, int rounds) throws Exception {
        String scheme = store.substring(0, store.indexOf(':'));
        String place = places.named(scheme + "-" + guarded + "-" + rounds);
        PausedLeaderRun.Report report = PausedLeaderRun.run(store, resource, place, guarded, rounds);
        System.out.println(scheme + ", " + resource + (guarded ? " guarded: " : " without a guard: ") + report);
        return report;
    }

    private static void assertRefused(String store, Resource resource, int rounds) throws Exception {
        assertRefused(run(store, resource, name -> place(resource, name), true, rounds));
    }

    private static void assertRefused(PausedLeaderRun.Report report) {
        assertThat(report.staleWritesAccepted()).isZero();
        assertThat(report.staleWritesRefused()).isEqualTo(report.rounds());
        assertThat(report.lost()).isZero();
        assertThat(report.acknowledged()).isGreaterThanOrEqualTo(report.rounds());
    }

    private static void assertAccepted(String store, Resource resource, int rounds) throws Exception {
        assertAccepted(run(store, resource, name -> place(resource, name), false, rounds));
    }

    private static void assertAccepted(PausedLeaderRun.Report report) {
        assertThat(report.staleWritesAccepted()).isEqualTo(report.rounds());
        assertThat(report.lost()).isPositive();
    }

    @ParameterizedTest
    @EnumSource
    @Timeout(120)
    void aStoppedLeaderIsRefusedWhenItWakes(Resource resource) throws Exception {
        assertRefused(mandate(), resource, 2);
    }

    @ParameterizedTest
    @EnumSource
    @Timeout(120)
    @Tag("servers")
    void withoutAGuardItIsNotRefused(Resource resource) throws Exception {
        assertAccepted(mandate(), resource, 1);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void aHundredTimes(Resource resource) throws Exception {
        assertRefused(mandate(), resource, 100);
        assertAccepted(mandate(), resource, 100);
    }

    private static void assertGuardNeeded(OtherStore store, int rounds) throws Exception {
        try (ServedStore running = store.start()) {
            assertRefused(running.address(), store.resource, rounds);
            assertAccepted(running.address(), store.resource, rounds);
        }
    }

    private static void assertGuardNeeded(ServedResource resource, int rounds) throws Exception {
        try (ServedResource.Running running = resource.start()) {
            assertRefused(run(mandate(), resource, running.places()::apply, true, rounds));
            assertAccepted(run(mandate(), resource, running.places()::apply, false, rounds));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MONGODB_TRANSACTION", "S3"})
    @Timeout(300)
    @Tag("servers")
    @Tag("rehearsal")
    void theResourceMayBeOnAnotherServer(ServedResource resource) throws Exception {
        assertGuardNeeded(resource, 1);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void twentyTimesOnEachOtherResource(ServedResource resource) throws Exception {
        assertGuardNeeded(resource, 20);
    }

    @Test
    @Timeout(120)
    @Tag("servers")
    @Tag("rehearsal")
    void theElectionMayBeOnAnotherStore() throws Exception {
        assertGuardNeeded(OtherStore.POSTGRESQL, 1);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void twentyTimesOnEachOtherStore(OtherStore store) throws Exception {
        assertGuardNeeded(store, 20);
    }
}
