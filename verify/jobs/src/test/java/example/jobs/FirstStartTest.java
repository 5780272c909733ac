package example.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.fixtures.DurablePostgres;
import io.mandate.testkit.StoreProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.h2.tools.Server;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * At Mandate's defaults, a Spring job logs no warning that its user cannot act on, and causes none in Spring, Hibernate
 * or HikariCP. The instances are processes, because many warnings are logged only once in a JVM.
 */
@NullMarked
@Tag("servers")
@Timeout(600)
class FirstStartTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Pattern WARNING = Pattern.compile(" (WARN|ERROR) |^Exception in thread");
    private static final String SEQUENCE = "CREATE SEQUENCE invoice_ids";

    @Test
    @Tag("long")
    void h2HasNoWarning() throws Exception {
        Server server = Server.createTcpServer("-tcpPort", "0").start();
        try {
            String local = Database.H2.create() + ";USER=sa";
            createSchema(local, SEQUENCE);

            assertThat(warnings(local.replace("mem:", "tcp://localhost:" + server.getPort() + "/mem:")))
                    .isEmpty();
        } finally {
            server.stop();
        }
    }

    @Test
    void postgreSqlHasNoWarning() throws Exception {
        try (DurablePostgres server = new DurablePostgres(Path.of("target"))) {
            createSchema(server.address(), SEQUENCE);

            assertThat(warnings(server.address())).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void mySqlWithoutReplicasHasNoWarning() throws Exception {
        String url = Database.MYSQL.create();
        createSchema(url, "CREATE TABLE invoice_ids AS SELECT 1 AS next_val");

        assertThat(warnings(url)).isEmpty();
    }

    /** Creates only the application's own tables. The instances race to create those of Mandate. */
    private static void createSchema(String url, String sequence) {
        new JdbcTemplate(new DriverManagerDataSource(url))
                .batchUpdate("CREATE TABLE invoice (id BIGINT PRIMARY KEY, customer INT)", sequence);
    }

    /** Starts two instances together, stops the leader and then its successor, and starts and stops one again. */
    private static List<String> warnings(String url, String... argumentsOfRestart) throws Exception {
        try (StoreProcess anna = start(url);
                StoreProcess ben = start(url)) {
            await(anna, "has started");
            await(ben, "has started");
            anna.await("the job runs", TIMEOUT, () -> (anna.output() + ben.output()).contains("has billed"));
            boolean annaLeads = anna.output().contains("has billed");
            stopAfterARun(annaLeads ? anna : ben);
            stopAfterARun(annaLeads ? ben : anna);
            try (StoreProcess restarted = start(url, argumentsOfRestart)) {
                stopAfterARun(restarted);
                return Stream.of(anna, ben, restarted)
                        .flatMap(instance -> instance.output().lines())
                        .filter(WARNING.asPredicate())
                        .toList();
            }
        }
    }

    private static StoreProcess start(String url, String... arguments) throws IOException {
        return Processes.start(FirstJob.class, url, List.of(arguments));
    }

    private static void stopAfterARun(StoreProcess instance) throws InterruptedException {
        await(instance, "has started");
        await(instance, "has billed");
        instance.stop();
    }

    private static void await(StoreProcess instance, String line) {
        instance.await("the instance " + line, TIMEOUT, () -> instance.output().contains(line));
    }
}
