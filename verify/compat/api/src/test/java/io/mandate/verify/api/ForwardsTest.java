package io.mandate.verify.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.ElectionHealth;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.Leadership;
import io.mandate.election.Observation;
import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.WorkFailedException;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.guard.file.FileGuard;
import io.mandate.election.guard.file.FileVersion;
import io.mandate.election.guard.file.FileWrite;
import io.mandate.election.guard.file.VersionedFile;
import io.mandate.election.guard.http.Content;
import io.mandate.election.guard.http.Expected;
import io.mandate.election.guard.http.ObjectGuard;
import io.mandate.election.guard.http.ObjectWrite;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.partition.PartitionControl;
import io.mandate.election.partition.Partitions;
import io.mandate.fixtures.http.ObjectServer;
import io.mandate.server.NodeOptions;
import io.mandate.server.etcd.call.EtcdApiOptions;
import io.mandate.server.raft.RaftSettings;
import io.mandate.store.etcd.EtcdOptions;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.PlantedFault;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the deprecated forwards do beyond the printed examples: their failures, and that they guard. */
@Tag("integration")
@Timeout(120)
@SuppressWarnings("deprecation")
class ForwardsTest {
    private final InMemoryStore store = SimulatedStore.inMemory();
    private final ElectionRuntime runtime = ElectionRuntime.create();
    private final JdbcDataSource database = new JdbcDataSource();

    ForwardsTest() {
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    }

    @AfterEach
    void close() {
        runtime.close();
        store.close();
    }

    @Test
    void workWithAResultStillGetsThePresentMethod() throws Exception {
        Election election = candidate(store, "e").join();
        String name = election.whileLeading(term -> term.election());
        assertThat(name).isEqualTo("e");
        assertThatThrownBy(() -> election.whileLeading(term -> {
                    throw new IOException("failed");
                }))
                .isInstanceOf(WorkFailedException.class);
    }

    @Test
    void workWithoutAResultIsCancelledWhenItsCandidateCloses() {
        Election election = candidate(store, "e").join();
        Term holder = lead(store, "e");
        CompletableFuture<Throwable> thrown = new CompletableFuture<>();
        new Thread(() -> {
                    try {
                        election.whileLeading(term -> {});
                    } catch (InterruptedException | ExecutionException | RuntimeException failure) {
                        thrown.complete(failure);
                    }
                })
                .start();
        while (election.health().standing() != ElectionHealth.Standing.CAMPAIGNING) {
            LockSupport.parkNanos(1_000_000);
        }
        election.close();
        assertThat(thrown.join()).isInstanceOf(CancellationException.class);
        assertThat(election.health()).isEqualTo(new ElectionHealth(ElectionHealth.Standing.OUT, ""));
        assertThat(holder.ended()).isNotDone();
    }

    @Test
    void aGuardOfTheUsersOwnEndsATerm() {
        Term term = lead(store, "e");
        term.superseded();
        assertThat(term.ended().join()).isEqualTo(TermEnd.SUPERSEDED);
    }

    @Test
    void overdueWorkIsReleasedIfTheBuilderSaysSo() {
        CompletableFuture<Term> began = new CompletableFuture<>();
        CompletableFuture<String> mayReturn = new CompletableFuture<>();
        Election election = candidate(store, "e")
                .releaseOverdue()
                .closedByCallerAtShutdown()
                .join();
        Observation observation = election.observe(leader -> {});
        election.whileLeadingAsync(term -> {
            began.complete(term);
            mayReturn.join();
        });
        Term term = began.join();
        election.resign();
        assertThat(term.ended().join()).isEqualTo(TermEnd.OVERDUE);
        mayReturn.complete("");
        observation.close();
    }

    @Test
    void everyForwardOfAGuardRefusesAStaleToken(@TempDir Path directory) throws Exception {
        Term next = successor();
        JdbcGuard guard = guard(database);
        guard.write(next, connection -> 1);
        refusesStale(term -> guard.write(term, connection -> 1));
        refusesStale(term -> guard.write(term, "id", connection -> ""));
        try (Connection connection = database.getConnection()) {
            connection.setAutoCommit(false);
            refusesStale(term -> guard.fence(connection, term));
        }
        VersionedFile file = VersionedFile.at(directory.resolve("file"));
        file.fence(next);
        refusesStale(term -> file.write(term, 1, new byte[0]));
        refusesStale(term -> file.update(term, present -> new byte[0]));
        try (ObjectServer server = new ObjectServer(ObjectServer.Tags.COUNTER)) {
            URI object = URI.create(server.url() + "/object");
            ObjectGuard objects = ObjectGuard.on(HttpClient.newHttpClient()).build();
            objects.update(next, object, present -> Content.utf8("next"));
            refusesStale(term -> objects.update(term, object, present -> Content.utf8("stale")));
            refusesStale(term -> objects.write(term, object, Expected.absent(), Content.utf8("stale")));
        }
    }

    @Test
    void aFailureOfTheDatabaseIsAnSqlException() {
        SQLException own = new SQLException("of the work", "42000");
        assertThatThrownBy(() -> guard(database).write(lead(store, "e"), connection -> {
                    throw own;
                }))
                .isSameAs(own);
    }

    @Test
    void aWaitForAnotherWriterEndsWithATimeout() throws SQLException {
        JdbcGuard guard = guard(database);
        Term term = lead(store, "e");
        guard.write(
                term,
                connection -> CompletableFuture.runAsync(() -> assertThatThrownBy(() -> guard.write(term, other -> 1))
                                .isInstanceOf(SQLTimeoutException.class))
                        .join());
    }

    @Test
    void aCommitWithoutAnAnswerIsNotReportedAsARollback() {
        guard(database);
        JdbcGuard guard = JdbcGuard.on(losingCommits()).resource("r").build();
        assertThatThrownBy(() -> guard.write(lead(store, "e"), connection -> 1))
                .isInstanceOfSatisfying(
                        SQLException.class,
                        unknown -> assertThat(unknown.getSQLState()).isEqualTo("08007"));
    }

    @Test
    void aResourceOfAnotherElectionIsAnIllegalState(@TempDir Path directory) throws SQLException {
        Term owner = lead(store, "owner");
        Term other = lead(store, "other");
        JdbcGuard guard = guard(database);
        VersionedFile file = VersionedFile.at(directory.resolve("file"));
        guard.write(owner, connection -> 1);
        file.fence(owner);
        assertThatThrownBy(() -> guard.write(other, connection -> 1)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> file.fence(other)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aVersionedFileReportsWhatTheFileGuardReads(@TempDir Path directory) {
        Term term = lead(store, "e");
        VersionedFile file = VersionedFile.at(directory.resolve("file"));
        assertThat(file.write(term, 0, "a".getBytes(UTF_8))).isEqualTo(new FileWrite.Written(1));
        assertThat(file.write(term, 0, "b".getBytes(UTF_8))).isInstanceOf(FileWrite.Conflict.class);
        FileVersion updated = file.update(term, present -> "c".getBytes(UTF_8));
        assertThat(updated)
                .usingRecursiveComparison()
                .isEqualTo(FileGuard.at(directory.resolve("file")).read().orElseThrow());
        assertThatThrownBy(() -> VersionedFile.at(directory.resolve("no/file")).fence(term))
                .isInstanceOf(UncheckedIOException.class);
    }

    @Test
    void aGuardWithoutAnObjectWritesOnlyTheObjectsThatCallsName() throws Exception {
        Term term = lead(store, "e");
        ObjectGuard guard = ObjectGuard.on(HttpClient.newHttpClient()).build();
        assertThatThrownBy(() -> guard.fence(term)).hasMessageContaining("build(URI)");
        try (ObjectServer server = new ObjectServer(ObjectServer.Tags.COUNTER)) {
            URI object = URI.create(server.url() + "/object");
            ObjectWrite.Written first = guard.updateAsync(term, object, present -> Content.utf8("a"))
                    .get();
            Expected expected = Expected.etag(first.etag().orElseThrow());
            assertThat(guard.writeAsync(term, object, expected, Content.utf8("b"))
                            .get())
                    .isInstanceOf(ObjectWrite.Written.class);
            assertThat(guard.readAsync(object).get().orElseThrow().content().utf8())
                    .isEqualTo("b");

            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> guard.read(object)).isInstanceOf(InterruptedException.class);
            assertThat(Thread.interrupted()).isFalse();
        }
    }

    @Test
    void aWorkloadIsDrainedAndResumedInVirtualTime() {
        VirtualTime time = new VirtualTime();
        SimulatedStore simulated = new SimulatedStore(time, 1);
        VirtualScheduler process = new VirtualScheduler(time, "one", 1);
        var share = Partitions.of(simulated.client(process), "w", 4)
                .member("a")
                .capacity(3)
                .settle(Duration.ofMillis(50))
                .scheduler(process, 1)
                .executor(new VirtualExecutor(process))
                .joinAsync(partition -> partition.drainRequested());
        Duration bound = Duration.ofMinutes(1);
        assertThat(time.runUntil(() -> share.owned().size() == 3, bound)).isTrue();
        share.drain();
        assertThat(time.runUntil(() -> share.owned().isEmpty(), bound)).isTrue();
        share.resume();
        assertThat(time.runUntil(() -> share.owned().size() == 3, bound)).isTrue();

        PartitionControl control = Partitions.control(simulated.client(process), "w");
        control.drain("a");
        assertThat(time.runUntil(() -> share.owned().isEmpty(), bound)).isTrue();
    }

    @Test
    void aPlantedFaultTakesEffect() {
        store.plant(PlantedFault.EXPECTED_VERSION_IGNORED);
        store.compareAndSet("k", 7, "v", 0).toCompletableFuture().join();
        assertThat(store.read("k").toCompletableFuture().join()).isPresent();
    }

    @Test
    void optionsOfEtcdWithoutSecurityHaveNone() {
        List<String> endpoints = List.of("127.0.0.1:1");
        assertThat(new EtcdOptions(endpoints, Duration.ofSeconds(3), 2))
                .isEqualTo(EtcdOptions.of(endpoints)
                        .withRequestTimeout(Duration.ofSeconds(3))
                        .withGroup(2));
    }

    @Test
    void theSingleSettingsOfANodeReachTheirGroups() {
        NodeOptions options = NodeOptions.builder("n", Path.of("data"))
                .electionTimeoutMillis(400)
                .groups(2)
                .snapshotCount(3)
                .requestBytesMax(4_096)
                .quotaBytes(5_000)
                .transactionOperationsMax(6)
                .watchProgressInterval(Duration.ofSeconds(7))
                .build();
        assertThat(options.raft()).isEqualTo(new RaftSettings(2, 100, 400, 3, 4_096));
        assertThat(options.api()).isEqualTo(new EtcdApiOptions(5_000, 6));
        assertThat(options.watchProgressInterval()).hasSeconds(7);
        assertThat(NodeOptions.builder("n", Path.of("data"))
                        .heartbeatMillis(50)
                        .build()
                        .heartbeatMillis())
                .isEqualTo(50);
    }

    private interface Write {
        void by(Term term) throws Exception;
    }

    /** The first term of a store of its own is valid, and has a smaller token than {@link #successor}. */
    private void refusesStale(Write write) {
        try (InMemoryStore other = SimulatedStore.inMemory();
                Election election = candidate(other, "e").join();
                Leadership leadership = election.lead().join()) {
            Term stale = leadership.term();
            assertThatThrownBy(() -> write.by(stale)).isInstanceOf(StaleTokenException.class);
        }
    }

    private Term successor() {
        try (Election earlier = candidate(store, "e").join()) {
            earlier.lead().join().close();
        }
        return lead(store, "e");
    }

    private Term lead(InMemoryStore in, String name) {
        return candidate(in, name).join().lead().join().term();
    }

    /** Its term outlasts the test, and ends at once when the runtime closes. */
    private ElectionBuilder candidate(InMemoryStore in, String name) {
        return Election.on(in)
                .runtime(runtime)
                .name(name)
                .ttl(Duration.ofHours(1))
                .drainTimeout(Duration.ofMillis(1));
    }

    private static JdbcGuard guard(DataSource source) {
        JdbcGuard guard = JdbcGuard.on(source)
                .resource("r")
                .lockTimeout(Duration.ofSeconds(1))
                .build();
        guard.createTables();
        return guard;
    }

    /** Its connections commit, and then fail as if the answer had been lost. */
    private DataSource losingCommits() {
        ClassLoader loader = getClass().getClassLoader();
        return (DataSource) Proxy.newProxyInstance(loader, new Class<?>[] {DataSource.class}, (source, get, none) -> {
            Connection connection = database.getConnection();
            return Proxy.newProxyInstance(loader, new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                try {
                    Object result = method.invoke(connection, arguments);
                    if (method.getName().equals("commit")) {
                        throw new SQLException("connection reset", "08006");
                    }
                    return result;
                } catch (InvocationTargetException failure) {
                    throw failure.getCause();
                }
            });
        });
    }
}
