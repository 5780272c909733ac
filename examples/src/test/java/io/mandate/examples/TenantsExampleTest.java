package io.mandate.examples;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.JobStatus;
import io.mandate.election.Jobs;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import io.mandate.fixtures.MySqlProcess;
import io.mandate.postgres.Postgres;
import io.mandate.testkit.StoreProcess;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Processes of the example with tenants. In the tests with faults, an hour takes two seconds. */
@Timeout(1_800)
class TenantsExampleTest {
    private static final long HOUR_MILLIS = 2_000;
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final Duration YEAR = Duration.ofDays(365);
    private static final String FAILED_SLOT = "mandate_client_job_failed_slots{election=\"tenants\",name=\"bill\"} 1.0";
    private static final Pattern NAMED =
            Pattern.compile("piece-(?:may-be-lost|not-repeated) .* slot=(\\S+) piece=mail/(\\w+)");

    private final List<StoreProcess> instances = new ArrayList<>();
    private final StringBuilder logs = new StringBuilder();

    @AfterEach
    void stopAll() throws Exception {
        for (StoreProcess instance : instances) {
            instance.close();
        }
    }

    @Test
    @Tag("servers")
    @Tag("rehearsal")
    void eachEffectCountsThroughAKillAndAFreeze() throws Exception {
        onPostgres(240, 2, false);
    }

    @Test
    @Tag("long")
    void eachEffectCountsThroughManyFaultsAndADeploymentOnPostgres() throws Exception {
        onPostgres(1_000, 20, true);
    }

    @Test
    @Tag("long")
    void eachEffectCountsThroughManyFaultsAndADeploymentOnMySql() throws Exception {
        run(MySqlProcess.startMySql(), 1_000, 20, true);
    }

    @Test
    @Tag("servers")
    @Tag("rehearsal")
    void aBadTenantStopsNoOtherAndMailsThatWereRefusedAreSentLater() throws Exception {
        try (EmbeddedPostgres postgres = Postgres.start(builder -> builder.setServerConfig("fsync", "off"))) {
            String url = postgres.getJdbcUrl("postgres", "postgres");
            setUp(url, 48);
            try (Connection connection = DriverManager.getConnection(url);
                    Statement statement = connection.createStatement()) {
                statement.execute("UPDATE tenant SET hour = " + System.currentTimeMillis() / YEAR.toMillis() % 24);
                statement.execute("DROP TABLE tenant_0.invoice");
            }
            int port = StoreProcess.freePort();
            String deadServer = "jdbc:postgresql://127.0.0.1:" + StoreProcess.freePort() + "/mail";
            StoreProcess refused = startYearly(url, deadServer, port);
            try (LeaseStore store =
                    Stores.open(url, Duration.ofSeconds(30), getClass().getClassLoader())) {
                Jobs.of(store, "tenants").runNow("bill").get();
            }
            awaitAllButOne(url, "charge");
            URL metrics = URI.create("http://127.0.0.1:" + port + "/actuator/prometheus")
                    .toURL();
            eventually("the slot shows as failed", PATIENCE, () -> read(metrics), page -> page.contains(FAILED_SLOT));
            refused.stop();

            startYearly(url, url, 0);
            awaitAllButOne(url, "mail");
        }
    }

    /** Starts an instance whose hour is so long that only a requested slot runs. */
    private StoreProcess startYearly(String url, String mailServer, int port) throws Exception {
        StoreProcess instance = Example.start(
                "tenants",
                "com.example.tenants.TenantsApplication",
                "--billing.hour=" + YEAR,
                "--billing.mail-server=" + mailServer,
                "--server.port=" + port,
                "--spring.datasource.url=" + url);
        instances.add(instance);
        Example.awaitOutput(instance, "term-began election=tenants/jobs/bill~");
        Example.awaitOutput(instance, "Started TenantsApplication");
        return instance;
    }

    private static void awaitAllButOne(String url, String table) {
        List<String> effects = eventually(
                "each sound tenant has its " + table,
                PATIENCE,
                () -> effects(url, List.of("SELECT tenant, day FROM " + table)),
                found -> found.size() >= 47);
        assertThat(effects).doesNotHaveDuplicates().noneMatch(effect -> effect.startsWith("tenant_0/"));
    }

    private static String read(URL page) throws IOException {
        try (InputStream body = page.openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static void setUp(String url, int tenants) throws Exception {
        try (StoreProcess setUp = Example.start("tenants", "com.example.tenants.SetUp", url, "" + tenants)) {
            Example.awaitOutput(setUp, "are set up");
        }
    }

    private void onPostgres(int tenants, int faults, boolean deploys) throws Exception {
        try (EmbeddedPostgres postgres = Postgres.start(builder -> builder.setServerConfig("fsync", "off"))) {
            run(postgres.getJdbcUrl("postgres", "postgres"), tenants, faults, deploys);
        }
    }

    private void run(String url, int tenants, int faults, boolean deploys) throws Exception {
        setUp(url, tenants);
        for (int i = 0; i < 3; i++) {
            instances.add(Example.start(
                    "tenants",
                    "com.example.tenants.TenantsApplication",
                    "--billing.hour=" + HOUR_MILLIS + "ms",
                    "--mandate.candidate=instance-" + i,
                    "--mandate.ttl=2s",
                    "--mandate.store.jdbc.replication=synchronous",
                    "--spring.datasource.url=" + url));
        }
        instances.forEach(instance -> Example.awaitOutput(instance, "term-began election=tenants/jobs/bill~"));
        Instant first = Instant.now();
        try (LeaseStore store =
                Stores.open(url, Duration.ofSeconds(30), getClass().getClassLoader())) {
            Jobs jobs = Jobs.of(store, "tenants");
            for (int fault = 0; fault < faults; fault++) {
                disturb(jobs, fault % 3, fault % 2 == 0);
            }
            for (int i = 0; deploys && i < instances.size(); i++) {
                instances.get(i).stop();
                restart(instances.get(i));
            }
            Instant last = Instant.now();
            eventually(
                    "the job has caught up",
                    PATIENCE,
                    () -> jobs.partitions("bill").get(),
                    all -> all.stream()
                            .allMatch(each -> each.lastSuccess().isPresent()
                                    && each.lastRun().orElseThrow().slot().isAfter(last)));
            judge(url, tenants, first, last);
        }
    }

    /** Kills or freezes an instance within a run, until the others have its partitions. */
    private void disturb(Jobs jobs, int index, boolean kills) throws Exception {
        String name = "instance-" + index;
        StoreProcess instance = instances.get(index);
        eventually(
                name + " is in a run",
                PATIENCE,
                () -> jobs.partitions("bill").get(),
                all -> all.stream()
                        .anyMatch(each -> each.running()
                                .filter(run -> run.candidate().equals(name))
                                .isPresent()));
        if (kills) {
            instance.kill();
            restart(instance);
            return;
        }
        instance.freeze();
        Instant frozen = Instant.now();
        eventually(
                "all partitions run elsewhere",
                PATIENCE,
                () -> jobs.partitions("bill").get(),
                all -> all.stream().allMatch(each -> hasRunSince(each, frozen)));
        instance.thaw();
    }

    private static boolean hasRunSince(JobStatus partition, Instant time) {
        return partition.lastRun().filter(run -> run.began().isAfter(time)).isPresent();
    }

    private void restart(StoreProcess instance) throws Exception {
        logs.append(Files.readString(instance.log()));
        Files.delete(instance.log());
        instance.restart();
        Example.awaitOutput(instance, "term-began election=tenants/jobs/bill~");
    }

    /** An effect is written as TENANT/DAY. */
    private void judge(String url, int tenants, Instant first, Instant last) throws Exception {
        Set<String> due = new HashSet<>();
        for (long hours = hoursAt(first) + 1; hours <= hoursAt(last); hours++) {
            for (long tenant = hours % 24; tenant < tenants; tenant += 24) {
                due.add("tenant_" + tenant + "/" + hours / 24);
            }
        }
        List<String> invoices = effects(
                url,
                IntStream.range(0, tenants)
                        .mapToObj(number -> "SELECT 'tenant_%d', day FROM tenant_%d.invoice".formatted(number, number))
                        .toList());
        List<String> charges = effects(url, List.of("SELECT tenant, day FROM charge"));
        List<String> mails = effects(url, List.of("SELECT tenant, day FROM mail"));
        for (StoreProcess instance : instances) {
            logs.append(Files.readString(instance.log()));
        }
        Set<String> named = NAMED.matcher(logs)
                .results()
                .map(line -> line.group(2) + "/" + hoursAt(Instant.parse(line.group(1))) / 24)
                .collect(Collectors.toSet());
        Set<String> lost = new HashSet<>(due);
        mails.forEach(lost::remove);

        assertThat(due).isNotEmpty();
        for (List<String> effects : List.of(invoices, charges, mails)) {
            assertThat(effects).hasSameSizeAs(Set.copyOf(effects));
        }
        assertThat(Set.copyOf(invoices).containsAll(due) && Set.copyOf(charges).containsAll(due))
                .as("each tenant has an invoice and a charge for each day")
                .isTrue();
        assertThat(lost).isSubsetOf(named);
        System.out.printf(
                "%d bills were due: %d charges were repeated with their key, %d mails were named, and %d lost%n",
                due.size(),
                Pattern.compile("knows the key").matcher(logs).results().count(),
                named.size(),
                lost.size());
    }

    private static long hoursAt(Instant time) {
        return time.toEpochMilli() / HOUR_MILLIS;
    }

    private static List<String> effects(String url, List<String> queries) throws SQLException {
        List<String> effects = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            for (String query : queries) {
                try (ResultSet rows = statement.executeQuery(query)) {
                    while (rows.next()) {
                        effects.add(rows.getString(1) + "/" + rows.getLong(2));
                    }
                }
            }
        }
        return effects;
    }
}
