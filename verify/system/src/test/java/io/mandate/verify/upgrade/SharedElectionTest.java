package io.mandate.verify.upgrade;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Jobs;
import io.mandate.election.NumberedRun;
import io.mandate.election.guard.jdbc.Enforcement;
import io.mandate.postgres.Postgres;
import io.mandate.store.etcd.EtcdStore;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ReleasedBuild;
import io.mandate.verify.process.TestedServer;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.h2.Driver;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/** The library of the release and the present one, each in its own JVM, share an election and its guards. */
@Tag("servers")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SharedElectionTest {
    private final ReleasedBuild release = ReleasedBuild.find();
    private final List<Candidate> started = new ArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void killCandidates() {
        started.forEach(Candidate::kill);
    }

    @Test
    @Tag("rehearsal")
    void onANode() throws Exception {
        try (ProcessCluster cluster =
                ProcessCluster.of(TestedServer.mandate(), 1, directory).start()) {
            shareBothWays("etcd://" + cluster.endpoints().get(0));
        }
    }

    /** The operations write to an enforced table. */
    @Test
    void onAStoreWithoutLeases() throws Exception {
        try (EmbeddedPostgres postgres = Postgres.start(
                        builder -> builder.setServerConfig("fsync", "on").setServerConfig("synchronous_commit", "on"));
                Connection connection = postgres.getPostgresDatabase().getConnection();
                Statement sql = connection.createStatement()) {
            sql.execute("CREATE TABLE entry (id INT)");
            Enforcement enforcement = Enforcement.on("entry").resourcePrefix("release-");
            enforcement.apply(postgres.getPostgresDatabase());

            shareBothWays(postgres.getJdbcUrl("postgres", "postgres"));

            enforcement.remove(postgres.getPostgresDatabase());
            assertThat(sql.executeUpdate("DELETE FROM entry"))
                    .as("two operations in each of two elections")
                    .isEqualTo(4);
        }
    }

    @Test
    void aJobRunsBesideALeaderOfTheReleaseThatLacksItAndThenOnceForEachSlotInBothBuilds() throws Exception {
        try (ProcessCluster cluster =
                ProcessCluster.of(TestedServer.mandate(), 1, directory).start()) {
            String store = "etcd://" + cluster.endpoints().get(0);
            Candidate old = new Candidate(store, "jobs", "old", release);
            Candidate present = new Candidate(store, "jobs", "present", null);
            old.ask("work without a job");
            eventually("the release leads", () -> old.ask("candidates"), "[old]"::equals);
            present.ask("start the job");
            awaitRuns(present);

            old.ask("start the job");
            handOver(present, old);
            handOver(old, present);
            try (EtcdStore reader = EtcdStore.connect(cluster.endpoints().get(0))) {
                Jobs jobs = Jobs.of(reader, "jobs");
                assertThat(jobs.history(jobs.list().get().get(0).name()).get())
                        .as("the history, after both builds have led")
                        .extracting(NumberedRun::number)
                        .contains(1L);
            }

            List<Long> slots = Stream.concat(old.slots().stream(), present.slots().stream())
                    .sorted()
                    .toList();
            assertThat(slots)
                    .isEqualTo(LongStream.range(slots.get(0), slots.get(0) + slots.size())
                            .boxed()
                            .toList());
        }
    }

    private static void handOver(Candidate from, Candidate to) throws IOException {
        eventually("both campaign", () -> from.ask("candidates"), names -> names.contains(","));
        from.ask("resign");
        awaitRuns(to);
    }

    private static void awaitRuns(Candidate candidate) throws IOException {
        int before = candidate.slots().size();
        eventually("the job runs", () -> candidate.slots().size() > before + 1);
    }

    /**
     * The release shares two elections with the present build, and leads first in one of them. The pairs take each step
     * in turn, so that they wait for their TTLs together, and only one of them computes at a time.
     */
    private void shareBothWays(String store) throws Exception {
        List<Pair> pairs = List.of(
                new Pair(store, "release-begins", release, null), new Pair(store, "release-follows", null, release));
        for (Pair pair : pairs) {
            pair.queueUp();
        }
        for (Pair pair : pairs) {
            pair.second.send("leads within two TTLs");
        }
        for (Pair pair : pairs) {
            assertThat(pair.second.answer())
                    .as("whether %s leads while the first one renews its lease", pair.second)
                    .isEqualTo("false");
        }
        for (Pair pair : pairs) {
            pair.handOverAndKill();
        }
        for (Pair pair : pairs) {
            pair.takeOver();
        }
    }

    /** Two candidates of different builds in one election, which has three terms. */
    private final class Pair {
        private final Candidate first;
        private final Candidate second;
        private long one;
        private long two;

        Pair(String store, String election, @Nullable ReleasedBuild ofFirst, @Nullable ReleasedBuild ofSecond)
                throws IOException, URISyntaxException {
            first = new Candidate(store, election, "first", ofFirst);
            second = new Candidate(store, election, "second", ofSecond);
        }

        void queueUp() throws IOException {
            first.ask("campaign");
            one = first.token();
            first.expect("operation 1", "[first, first]");
            second.ask("campaign");
            first.await("candidates", List.of("first", "second"));
            second.expect("leader", Long.toString(one));
        }

        void handOverAndKill() throws IOException {
            first.ask("release");
            two = second.token();
            assertThat(two).as("the token of %s", second).isGreaterThan(one);
            second.expect("operation 1", "[first, first]");
            second.expect("operation 2", "[second, second]");
            first.expect("write with token 1", "[refused for " + two + ", refused for " + two + "]");

            first.ask("campaign");
            second.await("history", List.of(two, one));
            second.kill();
        }

        void takeOver() throws IOException {
            long three = first.token();
            assertThat(three).as("the token of %s", first).isGreaterThan(two);
            first.expect("operation 2", "[second, second]");
            first.await("history", List.of(three, two, one));
        }
    }

    private static String locationOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI())
                .toString();
    }

    /** A process of {@link CommandedCandidate}, with the jars of a release, or with the present ones for null. */
    private final class Candidate {
        private final String description;
        private final Path log;
        private final Process process;
        private final PrintWriter commands;
        private final BufferedReader answers;

        Candidate(String store, String election, String name, @Nullable ReleasedBuild released)
                throws IOException, URISyntaxException {
            String classPath = released != null
                    ? String.join(
                            File.pathSeparator,
                            released.jars() + File.separator + "*",
                            locationOf(CommandedCandidate.class),
                            locationOf(PGSimpleDataSource.class),
                            locationOf(Driver.class))
                    : System.getProperty("java.class.path");
            description = name + " in election " + election;
            log = directory.resolve(election + "-" + name + ".log");
            process = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-XX:+UseSerialGC",
                            "-cp",
                            classPath,
                            CommandedCandidate.class.getName(),
                            store,
                            election,
                            name,
                            directory.resolve(election).toString())
                    .redirectError(log.toFile())
                    .start();
            started.add(this);
            commands = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
            answers = process.inputReader(StandardCharsets.UTF_8);
            Path library = Path.of(ask("library"));
            assertThat(library.startsWith(release.jars().toRealPath()))
                    .as("whether %s runs %s", description, release)
                    .isEqualTo(release.equals(released));
        }

        String ask(String command) throws IOException {
            send(command);
            return answer();
        }

        void expect(String command, String answer) throws IOException {
            assertThat(ask(command)).as("%s: %s", this, command).isEqualTo(answer);
        }

        void await(String command, List<?> answer) {
            eventually(this + ": " + command + " is " + answer, () -> ask(command), answer.toString()::equals);
        }

        void send(String command) {
            commands.println(command);
        }

        String answer() throws IOException {
            for (String line = answers.readLine(); line != null; line = answers.readLine()) {
                if (line.startsWith(CommandedCandidate.ANSWER)) {
                    return line.substring(CommandedCandidate.ANSWER.length());
                }
            }
            throw new IOException(this + " has ended without an answer:\n" + Files.readString(log));
        }

        List<Long> slots() throws IOException {
            return Stream.of(ask("slots").split(" "))
                    .filter(slot -> !slot.isEmpty())
                    .map(Long::valueOf)
                    .toList();
        }

        long token() throws IOException {
            return Long.parseLong(ask("token"));
        }

        /** Its lease is left to expire. */
        void kill() {
            process.destroyForcibly().onExit().join();
        }

        @Override
        public String toString() {
            return description;
        }
    }
}
