package io.mandate.verify.clients;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Election;
import io.mandate.election.Schedule;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import io.mandate.postgres.Postgres;
import io.mandate.testkit.StoreProcess;
import io.mandate.verify.process.TestedServer;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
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
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;

/** {@code mandate console} on PostgreSQL, beside the Spring example and other jobs, in a real browser. */
@Tag("long")
@Timeout(900)
class StoreConsoleTest {
    private static final String TOKEN = "0123456789abcdef";

    @AutoClose
    private final Browser browser = new Browser();

    @TempDir
    private Path directory;

    private final List<StoreProcess> processes = new ArrayList<>();
    private EmbeddedPostgres postgres;
    private String url;

    @BeforeEach
    void startDatabase() throws IOException {
        postgres = Postgres.start();
        url = postgres.getJdbcUrl("postgres", "postgres");
    }

    @AfterEach
    void stopAll() throws IOException {
        for (StoreProcess process : processes) {
            process.close();
        }
        postgres.close();
    }

    @Test
    void showsAndSteersTheSpringExample() throws Exception {
        Path token = Files.writeString(directory.resolve("token"), TOKEN);
        browser.driver.get(console(url, "--allow-actions", "--token-file=" + token));
        logIn("not-the-token");
        browser.await("#failure", "not the token");
        logIn(TOKEN);
        browser.await("#notice", "the first election creates it");
        browser.await("#state", "Live from");
        browser.await("nav", "^Elections Jobs Partitions$");
        assertThat(sql("SELECT count(*) FROM pg_tables WHERE schemaname = 'public'"))
                .isEqualTo("0");

        StoreProcess first = instance("host-1");
        browser.await("#election-rows", "billing host-1");
        StoreProcess second = instance("host-2");
        browser.await("#queue", "Next: host-2");
        first.kill();
        browser.await("#term-rows", "host-2 .* leads host-1 .* lease expired");
        assertThat(browser.driver.findElements(By.cssSelector("#term-rows .bad")))
                .isEmpty();
        browser.screenshot("postgresql");

        steersJobs();
        showsAStoreThatIsAwayToAUserWhoMayOnlySelect();

        second.kill();
        browser.driver.get(console(url));
        browser.await("#election-rows", "billing no leader");
        browser.await("#term-rows", "host-2 .* unknown lease expired host-1");
    }

    @Test
    void showsAMailThatHangsAndMailsThatAreLost() throws Exception {
        Path token = Files.writeString(directory.resolve("token"), TOKEN);
        AtomicReference<Callable<?>> mailServer = new AtomicReference<>(() -> "sent");
        CountDownLatch answers = new CountDownLatch(1);
        try (LeaseStore store =
                        Stores.open(url, Duration.ofSeconds(20), getClass().getClassLoader());
                Election shop =
                        Election.on(store).name("shop").candidate("host-1").join()) {
            mailTenants(shop, mailServer);
            browser.driver.get(console(url, "--allow-actions", "--token-file=" + token) + "#section=jobs");
            logIn(TOKEN);
            browser.await("#job-rows", "bill .* 4 partitions");
            browser.follow("bill");
            agreeTo("Run now bill", "All work is done again");
            browser.await("#job-partition-rows", "(succeeded.*){4}");

            mailServer.set(() -> answers.await(5, TimeUnit.MINUTES));
            agreeTo("Run now bill", "extra slot");
            browser.await("#job-rows", "slow .* pieces done in mail/tenant-30 since");
            assertThat(browser.driver.findElements(By.cssSelector("#job-rows .good")))
                    .isEmpty();
            assertThat(jobs("is in 'mail/tenant-30' since")).contains(",slow");
            browser.screenshot("job-hung");
            click("Run now bill");
            browser.await("#question", "no slot is added");
            browser.find("#decline").click();
            answers.countDown();
            browser.await("#job-partition-rows", "(succeeded.*){4}");
            assertThat(shop.jobs().status("bill").get().runs()).isEqualTo(2 * 4);

            mailServer.set(() -> {
                throw new IOException("the mail server has not answered");
            });
            browser.await("#job-rows", "waiting");
            agreeTo("Run now bill", "extra slot");
            dismissesLostMails(shop);
        }
    }

    /** Only the mails of the last ten tenants go through the given server. */
    private void mailTenants(Election shop, AtomicReference<Callable<?>> mailServer) {
        Schedule rare = Schedule.fixedRate(Duration.ofDays(365));
        JdbcJob.startPartitioned(shop, "bill", rare, 4, postgres.getPostgresDatabase(), (partition, pieces, slot) -> {
            Callable<?> server = partition.index() < 3 ? () -> "sent" : Objects.requireNonNull(mailServer.get());
            for (int tenant = 10 * partition.index(); tenant < 10 * (partition.index() + 1); tenant++) {
                try {
                    pieces.atMostOnce("mail/tenant-" + tenant, key -> server.call());
                } catch (RuntimeException lost) {
                    assertThat(lost).hasMessageContaining("has not answered");
                }
            }
        });
    }

    private void dismissesLostMails(Election shop) throws Exception {
        browser.await("#job-rows", "waiting 10 pieces lost");
        browser.await("#lost-rows", " 10 Dismiss");
        assertThat(browser.driver.findElements(By.cssSelector("#job-rows .good")))
                .isEmpty();
        assertThat(jobs("has lost 10 pieces")).contains(",lost_pieces");
        assertThat(browser.unnamed()).isEmpty();
        browser.screenshot("job-lost");

        agreeTo(
                "Dismiss bill/"
                        + shop.jobs().progress("bill").get().lost().get(0).slot(),
                "are not run again");
        eventually(
                "they are dismissed",
                () -> shop.jobs().progress("bill").get().lost().isEmpty());
        assertThat(browser.errors()).isEmpty();
    }

    /** Returns what {@code mandate jobs shop} has printed up to the given remark. */
    private String jobs(String remark) throws IOException {
        StoreProcess command = mandate(List.of("jobs", "shop", "--store=" + url));
        return eventually("it has printed", () -> Files.readString(command.log()), text -> text.contains(remark));
    }

    private void steersJobs() throws Exception {
        browser.follow("Jobs");
        browser.await("#job-rows", "nightly of billing .* succeeded");
        click("Pause nightly");
        browser.await("#job-rows", "paused .* Resume");
        agreeTo("Run now nightly", "extra slot");
        browser.follow("nightly");
        browser.await("#run-rows", "requested \\S+ .* succeeded");
        assertThat(sql("SELECT count(*) FROM billing_run WHERE slot <> date_trunc('second', slot)"))
                .as("extra bills")
                .isEqualTo("0");
        click("Resume nightly");
        browser.await("#job-rows", "waiting .* Pause");
        try (LeaseStore store =
                        Stores.open(url, Duration.ofSeconds(20), getClass().getClassLoader());
                Election shop =
                        Election.on(store).name("shop").candidate("host-3").join()) {
            shop.schedule(Schedule.fixedRate(Duration.ofSeconds(1)))
                    .name("clean-up")
                    .start((term, slot) -> {});
            shop.schedule(Schedule.fixedRate(Duration.ofDays(1))).name("export").start((term, slot) -> {
                throw new IOException("the partner has answered <h1>Bad Gateway</h1>");
            });
            browser.await("#job-rows", "clean-up .* succeeded .* export");
            click("Pause clean-up");
            browser.await("#job-rows", "clean-up .* paused");
            agreeTo("Run now export", "extra slot");
            browser.await("#job-rows", "failed .*<h1>Bad Gateway</h1>");
            assertThat(browser.unnamed()).isEmpty();
            assertThat(browser.errors()).isEmpty();
            browser.screenshot("jobs");
            retriesASlot(shop);
            fitsANarrowWindow(shop);
        }
    }

    private void retriesASlot(Election shop) {
        Instant slot = shop.jobs().unfinished("export").join().slots().get(0).slot();
        browser.follow("export");
        browser.await("#unfinished-rows", "requested 1 given up Retry");
        agreeTo("Retry export/" + slot, "All work is done again");
        browser.await("#unfinished-rows", "requested 2 given up Retry");
    }

    private void fitsANarrowWindow(Election shop) {
        shop.schedule(Schedule.fixedRate(Duration.ofSeconds(1))).name("wordy").start((term, slot) -> {
            throw new IOException("detail ".repeat(100));
        });
        browser.await("#job-rows", "wordy .* failed .* detail[^…]*…");
        browser.driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", 1024, "height", 860, "deviceScaleFactor", 1, "mobile", false));

        assertThat(browser.find("#job-rows").getRect().getWidth())
                .isLessThanOrEqualTo(browser.find("#content").getRect().getWidth());
        assertThat(browser.driver.findElements(By.cssSelector("#job-rows tr")))
                .allSatisfy(row -> assertThat(row.getRect().getHeight()).isLessThan(160));
    }

    private void showsAStoreThatIsAwayToAUserWhoMayOnlySelect() throws Exception {
        sql("CREATE ROLE viewer LOGIN; GRANT SELECT ON mandate TO viewer;"
                + " ALTER ROLE viewer SET default_transaction_read_only = on");
        browser.driver.get(console(postgres.getJdbcUrl("viewer", "postgres")) + "#section=jobs");
        browser.await("#job-rows", "nightly of billing .* read-only");

        sql("ALTER ROLE viewer NOLOGIN");
        sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'viewer'");
        browser.await("#state", "Store not available");
        sql("ALTER ROLE viewer LOGIN");
        browser.await("#state", "Live from");

        browser.driver.get("about:blank");
        eventually(
                "the console has no session",
                () -> sql("SELECT count(*) FROM pg_stat_activity WHERE usename = 'viewer'")
                        .equals("0"));
    }

    private void click(String label) {
        browser.await("[aria-label^='" + label + " of ']:enabled", ".");
        browser.find("[aria-label^='" + label + " of ']").click();
    }

    private void agreeTo(String label, String question) {
        click(label);
        browser.await("#question", question);
        browser.find("#agree").click();
    }

    private void logIn(String token) {
        browser.await("#login", "Token");
        browser.type(token, Keys.ENTER);
    }

    /** Returns the address of its page. */
    private String console(String store, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("console", "--listen=127.0.0.1:0", "--store=" + store));
        arguments.addAll(List.of(options));
        StoreProcess console = mandate(arguments);
        Pattern address = Pattern.compile("http://\\S+/console");
        String output = eventually("it listens", () -> Files.readString(console.log()), address.asPredicate());
        return address.matcher(output).results().findFirst().orElseThrow().group();
    }

    private StoreProcess mandate(List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(TestedServer.mandate().command());
        command.remove("server");
        command.addAll(arguments);
        return start(command);
    }

    private StoreProcess instance(String name) throws IOException {
        return start(SpringExample.command(
                "spring-boot",
                "--spring.main.web-application-type=none",
                "--billing.cron=*/5 * * * * *",
                "--mandate.candidate=" + name,
                "--spring.datasource.url=" + url));
    }

    private StoreProcess start(List<String> command) throws IOException {
        StoreProcess process = StoreProcess.start(_ -> command);
        processes.add(process);
        return process;
    }

    /** The first value; empty if there is none. */
    private String sql(String text) throws SQLException {
        try (Connection database = postgres.getPostgresDatabase().getConnection();
                Statement statement = database.createStatement()) {
            return statement.execute(text) && statement.getResultSet().next()
                    ? statement.getResultSet().getString(1)
                    : "";
        }
    }
}
