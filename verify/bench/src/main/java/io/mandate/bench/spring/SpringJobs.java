package io.mandate.bench.spring;

import io.mandate.bench.page.Findings;
import io.mandate.fixtures.MySqlProcess;
import io.mandate.postgres.Postgres;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** All measurements of Spring Boot applications, on PostgreSQL and on MySQL. Both servers fsync their commits. */
public final class SpringJobs {
    private static final Duration TAKE_OVER_MAX = Duration.ofMinutes(1);
    private static final String[] MYSQL = {"--innodb-buffer-pool-size=512M", "--max-connections=600"};

    private SpringJobs() {}

    public static void measure(Findings findings, boolean isShort, Path directory) throws Exception {
        Duration time = Duration.ofSeconds(isShort ? 6 : 30);
        try (EmbeddedPostgres postgres = postgres(directory)) {
            Database first = new Database(postgres.getJdbcUrl("postgres", "postgres"), "postgres", directory);
            Timings.count(findings, first);
            kills(findings, first, Form.FIRST_JOB, isShort ? 1 : 3);
            kills(findings, first, Form.GUARDED_JOB, isShort ? 1 : 3);
            for (Database server : List.of(first, new Database(MySqlProcess.startMySql(MYSQL), "", directory))) {
                Timings.measure(findings, server, isShort ? 1 : 7);
                Costs.ofIdling(findings, server, time);
                Costs.ofRuns(findings, server, time);
                console(findings, server, 1);
                console(findings, server, 100);
            }
        }
    }

    static EmbeddedPostgres postgres(Path directory) throws Exception {
        return Postgres.start(builder -> builder.setServerConfig("fsync", "on")
                .setServerConfig("synchronous_commit", "on")
                .setServerConfig("log_line_prefix", "%d:")
                .setServerConfig("max_connections", "600")
                .setOutputRedirector(ProcessBuilder.Redirect.appendTo(
                        directory.resolve(Database.LOG).toFile())));
    }

    /** Kills one leader after the other within a run, and waits for a row of another instance. */
    static void kills(Findings findings, Database server, Form form, int count) throws Exception {
        Database database = server.another(false);
        List<Instance> instances = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(database.url());
                Statement statement = connection.createStatement()) {
            while (instances.size() <= count) {
                instances.add(Instance.start(form, 1, Instance.EACH_SECOND, database));
                instances.getLast().ask("body WRITES");
            }
            for (Instance leader : instances.subList(0, count)) {
                leader.ask("body HANGS");
                leader.process().await(0, "hangs"::equals);
                statement.execute("DELETE FROM ran");
                long killedNanos = System.nanoTime();
                leader.process().signal("KILL");
                while (!hasRun(statement)) {
                    if (System.nanoTime() - killedNanos > TAKE_OVER_MAX.toNanos()) {
                        throw new IllegalStateException("no instance has taken " + form.title + " over");
                    }
                    Thread.sleep(10);
                }
                findings.add(leader.subject(), "kill", (System.nanoTime() - killedNanos) / 1e9);
            }
        } finally {
            instances.forEach(Instance::close);
        }
    }

    private static boolean hasRun(Statement statement) throws Exception {
        try (ResultSet rows = statement.executeQuery("SELECT 1 FROM ran")) {
            return rows.next();
        }
    }

    /** Times the application's very first request: the page, and then the view of its jobs. */
    static void console(Findings findings, Database server, int jobs) throws Exception {
        String[] options = {
            "--server.address=127.0.0.1", "--server.port=0", "--management.endpoints.web.exposure.include=*"
        };
        try (Instance shop = Instance.start(Form.WITH_CONSOLE, jobs, Instance.NIGHTLY, server.another(false), options);
                HttpClient browser = HttpClient.newHttpClient()) {
            String actuator = "http://127.0.0.1:" + (int) shop.ask("port") + "/actuator";
            // This warms up the client and Spring MVC, and the leader has written its jobs by then.
            get(browser, actuator);
            Thread.sleep(Duration.ofSeconds(2));
            long beganNanos = System.nanoTime();
            get(browser, actuator + "/mandateconsole");
            String view = get(browser, actuator + "/mandateconsole?ask=view&section=JOBS");
            findings.add(shop.subject(), "first view", (System.nanoTime() - beganNanos) / 1e6);
            if (!view.contains("job0")) {
                throw new IllegalStateException("the first view has no job: " + view);
            }
        }
    }

    private static String get(HttpClient browser, String url) throws Exception {
        return browser.send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
