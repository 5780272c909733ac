package example.outbox;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.HttpServer;
import com.zaxxer.hikari.HikariDataSource;
import io.mandate.fixtures.DurablePostgres;
import io.mandate.fixtures.MySqlProcess;
import io.mandate.outbox.Outbox;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Two real processes deliver 10,000 messages through faults. The invoices count their settlements, and the service its
 * calls.
 */
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class FaultsTest {
    private static final int INVOICES = 5_000;
    private static final int POISON = INVOICES;
    private static final List<String> STEPS =
            List.of("after the call", "after the fence", "before the commit", "after the commit");

    @TempDir
    Path directory;

    private final Map<String, List<String>> keysByCall = new ConcurrentHashMap<>();
    private final Queue<String> orders = new ConcurrentLinkedQueue<>();
    private final AtomicInteger refused = new AtomicInteger();
    private final Semaphore answers = new Semaphore(0);
    private final List<Process> workers = new ArrayList<>();
    private final List<AutoCloseable> servers = new ArrayList<>();
    private final HttpServer service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private volatile boolean isDown;
    private String url = "";

    FaultsTest() throws IOException {
        service.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        service.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath();
            String call = path.substring(0, path.lastIndexOf('/'));
            boolean isRefused = isDown;
            byte[] order =
                    (isRefused ? "-" : answer(call, path.substring(call.length()))).getBytes(StandardCharsets.UTF_8);
            refused.addAndGet(isRefused ? 1 : 0);
            exchange.sendResponseHeaders(isRefused ? 503 : 200, order.length);
            exchange.getResponseBody().write(order);
            exchange.close();
        });
        service.start();
    }

    private String answer(String call, String key) {
        keysByCall.computeIfAbsent(call, _ -> new CopyOnWriteArrayList<>()).add(key);
        answers.release();
        return call.equals("/charge/" + POISON)
                ? "die"
                : call.startsWith("/charge") ? Objects.requireNonNullElse(orders.poll(), "-") : "-";
    }

    @AfterEach
    void stopAll() throws Exception {
        workers.forEach(Process::destroyForcibly);
        service.stop(0);
        for (AutoCloseable server : servers) {
            server.close();
        }
    }

    private String address() {
        return "http://127.0.0.1:" + service.getAddress().getPort();
    }

    private Process startWorker() throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Worker.class.getName(),
                        url,
                        address())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("workers.log").toFile()))
                .start();
    }

    private static void signal(String name, Process worker) throws Exception {
        new ProcessBuilder("kill", "-" + name, Long.toString(worker.pid()))
                .start()
                .waitFor();
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL", "PGBOUNCER"})
    void nothingIsLostAndNothingCompletesTwice(Server server) throws Exception {
        Executable restart = startDatabase(server);
        HikariDataSource database = new HikariDataSource();
        servers.addFirst(database);
        database.setJdbcUrl(url);
        JdbcTemplate jdbc = new JdbcTemplate(database);
        jdbc.execute("CREATE TABLE invoice (id INT PRIMARY KEY, settled INT)");
        Outbox outbox = Worker.open(database, address());
        send(outbox, database, 0, 1);
        workers.addAll(List.of(startWorker(), startWorker()));

        List<Executable> faults = new ArrayList<>();
        for (String step : STEPS) {
            faults.add(() -> freeze(() -> orders.add(step), jdbc));
        }
        for (int each = 0; each < 2; each++) {
            int worker = each;
            faults.add(() -> freeze(() -> signal("STOP", workers.get(worker)), jdbc));
            faults.add(() -> replace(worker, Process::destroyForcibly));
            faults.add(() -> replace(worker, Process::destroy));
        }
        faults.add(restart);
        faults.add(this::failForAWhile);
        int share = (INVOICES - 1) / faults.size();
        for (int round = 0; round < faults.size(); round++) {
            boolean isLast = round == faults.size() - 1;
            answers.drainPermits();
            send(outbox, database, 1 + round * share, isLast ? INVOICES : 1 + (round + 1) * share);
            answers.acquire(share / 10);
            assertThat(catchThrowable(faults.get(round)::execute)).isNull();
            awaitBacklog(database);
        }
        int repeated =
                keysByCall.values().stream().mapToInt(keys -> keys.size() - 1).sum();
        System.out.println(server + ": " + keysByCall.size() + " messages, " + faults.size() + " faults, " + repeated
                + " repeated calls, " + refused + " calls in the outage");

        assertThat(jdbc.queryForList("SELECT DISTINCT settled FROM invoice", Integer.class))
                .containsExactly(1);
        assertThat(keysByCall)
                .hasSize(2 * INVOICES)
                .allSatisfy((_, keys) -> assertThat(keys).containsOnly(keys.getFirst()));
        assertThat(repeated).isLessThanOrEqualTo(faults.size() * 2 * Worker.THREADS);
        assertThat(outbox.admin().dead()).isEmpty();
        aPoisonousMessageDiesAlone(outbox, database);
    }

    private void aPoisonousMessageDiesAlone(Outbox outbox, DataSource database) throws Exception {
        send(outbox, database, POISON, POISON + 100);
        awaitBacklog(database);

        assertThat(outbox.admin().dead())
                .singleElement()
                .satisfies(
                        dead -> assertThat(keysByCall.get("/charge/" + POISON)).contains("/" + dead.id()));
    }

    /** Returns how to crash and restart it. */
    private Executable startDatabase(Server server) throws Exception {
        if (server != Server.MYSQL) {
            DurablePostgres postgres = new DurablePostgres(directory);
            servers.add(postgres);
            url = server == Server.PGBOUNCER ? Server.behindPgBouncer(postgres.address()) : postgres.address();
            return () -> postgres.restart(true);
        }
        url = MySqlProcess.startMySql();
        Path pidFile = Path.of(Objects.requireNonNull(
                new JdbcTemplate(new DriverManagerDataSource(url)).queryForObject("SELECT @@pid_file", String.class)));
        return () -> {
            ProcessHandle running = ProcessHandle.of(
                            Long.parseLong(Files.readString(pidFile).strip()))
                    .orElseThrow();
            String[] command = Files.readString(Path.of("/proc/" + running.pid() + "/cmdline"))
                    .split("\0");
            running.destroyForcibly();
            running.onExit().join();
            servers.add(new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start()::destroyForcibly);
        };
    }

    private static void send(Outbox outbox, DataSource database, int from, int to) throws SQLException {
        try (Connection transaction = database.getConnection();
                Statement statement = transaction.createStatement()) {
            transaction.setAutoCommit(false);
            for (int invoice = from; invoice < to; invoice++) {
                statement.execute("INSERT INTO invoice VALUES (" + invoice + ", 0)");
                outbox.send(transaction, new Worker.Charge(invoice));
            }
            transaction.commit();
        }
    }

    /** The frozen worker wakes only when the other one has settled all invoices, so it may hold none of them. */
    private void freeze(Executable cause, JdbcTemplate jdbc) throws Throwable {
        cause.execute();
        eventually(
                "the other worker has done all",
                Duration.ofMinutes(2),
                () -> jdbc.queryForList("SELECT id FROM invoice WHERE settled = 0"),
                List::isEmpty);
        orders.clear();
        for (Process worker : workers) {
            signal("CONT", worker);
        }
    }

    private void replace(int worker, Consumer<Process> end) throws Exception {
        end.accept(workers.get(worker));
        workers.get(worker).waitFor();
        workers.set(worker, startWorker());
    }

    private void failForAWhile() {
        isDown = true;
        Instant end = Instant.now().plusSeconds(15);
        eventually("the outage is over", () -> Instant.now().isAfter(end));
        isDown = false;
    }

    /** Restarts the workers that die meanwhile. */
    private void awaitBacklog(DataSource database) {
        eventually(
                "the backlog is empty",
                Duration.ofMinutes(3),
                () -> {
                    for (int worker = 0; worker < workers.size(); worker++) {
                        if (!workers.get(worker).isAlive()) {
                            workers.set(worker, startWorker());
                        }
                    }
                    try {
                        return new JdbcTemplate(database)
                                .queryForList("SELECT id FROM mandate_outbox WHERE state < 4")
                                .size();
                    } catch (DataAccessException whileRestarting) {
                        return -1;
                    }
                },
                waiting -> waiting == 0);
    }
}
