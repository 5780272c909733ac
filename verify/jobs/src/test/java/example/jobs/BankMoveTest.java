package example.jobs;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import io.mandate.server.Node;
import io.mandate.server.NodeOptions;
import io.mandate.testkit.StoreProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Three processes of the {@link Bank} move from MySQL to Mandate's store and back, as the manual says. */
@Tag("long")
class BankMoveTest {
    private static final Duration LIMIT = Duration.ofMinutes(4);

    private final String url = Database.MYSQL.create();
    private final JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(url));
    private final List<StoreProcess> started = new ArrayList<>();
    private final Deque<StoreProcess> serving = new ArrayDeque<>();
    private long phaseMillis;

    @AfterEach
    void stop() throws IOException {
        for (StoreProcess process : started) {
            process.close();
        }
    }

    @Test
    @Timeout(1_800)
    void noCallFailsAndTheTotalStays(@TempDir Path directory) throws Exception {
        createAccounts();
        String address = "127.0.0.1:" + StoreProcess.freePort();
        String etcd = "etcd://" + address;
        Node node = Node.start(NodeOptions.builder("bank", directory)
                .listenClientUrls(List.of(URI.create("http://" + address)))
                .listenPeerUrl(URI.create("http://127.0.0.1:" + StoreProcess.freePort()))
                .build());
        try (node;
                LeaseStore store = Stores.open(etcd)) {
            deploy("on MySQL");
            deploy("told of Mandate's store", "move.to.url=" + etcd);
            deploy("moving there", "store.url=" + etcd, "move.name=there", "move.from.jdbc.table=mandate");
            deploy("told of MySQL", "store.url=" + etcd, "move.to.jdbc.table=mandate");
            String[] back = {"move.name=back", "move.from.url=" + etcd};
            killMover(start(back), store);
            deploy("moving back", back);
        }
        awaitTicks();
        report("without Mandate's store");

        List<String> lines =
                started.stream().flatMap(process -> process.output().lines()).toList();
        lines.stream()
                .filter(line -> line.matches(".*( WARN | ERROR |election-moved ).*"))
                .forEach(System.out::println);
        assertThat(lines).noneMatch(line -> line.startsWith("a call has failed"));
        assertThat(number("SELECT sum(balance) FROM account")).isEqualTo(1_000L * Bank.BRANCHES * Bank.ACCOUNTS);
        // The job is still running, so one query has to read all that is compared.
        List<Long> slots = jdbc.queryForList("SELECT slot FROM tick ORDER BY slot", Long.class);
        assertThat(slots)
                .containsExactlyElementsOf(LongStream.rangeClosed(slots.get(0), slots.get(slots.size() - 1))
                        .boxed()
                        .toList());
    }

    private void createAccounts() {
        jdbc.execute("CREATE TABLE account (branch int, id int, balance bigint, PRIMARY KEY (branch, id))");
        jdbc.execute("CREATE TABLE transfer (at bigint, waited bigint)");
        jdbc.execute("CREATE TABLE tick (slot bigint)");
        for (int i = 0; i < Bank.BRANCHES * Bank.ACCOUNTS; i++) {
            jdbc.update("INSERT INTO account VALUES (?, ?, 1000)", i / Bank.ACCOUNTS, i % Bank.ACCOUNTS);
        }
    }

    /** Kills the mover when it has closed the source, and lets the running instances complete the move. */
    private void killMover(StoreProcess mover, LeaseStore source) throws InterruptedException {
        mover.await(
                "the departure",
                LIMIT,
                () -> source.read("mandate/origin/=branch")
                        .toCompletableFuture()
                        .join()
                        .orElseThrow()
                        .value()
                        .contains("departure"));
        mover.kill();
        eventually(
                "an instance completes the move",
                LIMIT,
                () -> serving.stream().anyMatch(each -> each.output().contains("move=back")),
                done -> done);
        awaitTicks();
        report("with a killed mover");
    }

    private void awaitTicks() {
        long slot = Instant.now().getEpochSecond() + 3;
        eventually("the job runs", LIMIT, () -> number("SELECT max(slot) FROM tick"), last -> last >= slot);
    }

    private void deploy(String phase, String... properties) throws IOException, InterruptedException {
        for (int i = 0; i < 3; i++) {
            StoreProcess next = start(properties);
            next.await("the start", LIMIT, () -> next.output().contains("the bank serves"));
            serving.add(next);
            if (serving.size() > 3) {
                Process old = serving.remove().process();
                old.getOutputStream().write('\n');
                old.getOutputStream().flush();
                assertThat(old.waitFor()).isZero();
            }
        }
        report(phase);
    }

    private void report(String phase) {
        String ofPhase = " FROM transfer WHERE at >= " + phaseMillis;
        phaseMillis = System.currentTimeMillis();
        System.out.println("bank " + phase + ": " + number("SELECT count(*)" + ofPhase) + " transfers, longest wait "
                + number("SELECT max(waited)" + ofPhase) + " ms, total " + number("SELECT sum(balance) FROM account"));
    }

    private long number(String query) {
        return Objects.requireNonNull(jdbc.queryForObject(query, Long.class), query);
    }

    private StoreProcess start(String... properties) throws IOException {
        StoreProcess process = Processes.start(
                Bank.class,
                url,
                Stream.of(properties).map(property -> "--mandate." + property).toList());
        started.add(process);
        return process;
    }
}
