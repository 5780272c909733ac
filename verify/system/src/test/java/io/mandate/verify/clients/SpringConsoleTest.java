package io.mandate.verify.clients;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Election;
import io.mandate.election.Schedule;
import io.mandate.election.internal.jobs.stored.JobRecordText;
import io.mandate.election.spi.KeyLayout;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import io.mandate.postgres.Postgres;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.StoreProcess;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;

/** The console within the Spring example on PostgreSQL, behind its login and management port, in a real browser. */
@Tag("long")
@Timeout(600)
class SpringConsoleTest {
    private static final String RECORD = new KeyLayout.Job("billing", "nightly").key();

    @AutoClose
    private final Browser browser = new Browser();

    @ParameterizedTest
    @ValueSource(strings = {"spring-boot-3", "spring-boot"})
    void showsAWeekOfRunsAndSteersTheJobForAUserWhoHasLoggedIn(String module) throws Exception {
        try (EmbeddedPostgres postgres = Postgres.start()) {
            String url = postgres.getJdbcUrl("postgres", "postgres");
            try (LeaseStore store =
                    Stores.open(url, Duration.ofSeconds(20), getClass().getClassLoader())) {
                store.compareAndSet(RECORD, 0, recordOfLastWeek(), 0)
                        .toCompletableFuture()
                        .get();
            }
            List<String> command = SpringExample.command(
                    module,
                    "--spring.datasource.url=" + url,
                    "--billing.cron=0 0 * * * *",
                    "--mandate.candidate=host-3",
                    "--server.address=127.0.0.1",
                    "--server.port=0",
                    "--management.server.address=127.0.0.1",
                    "--management.server.port=0",
                    "--spring.security.user.password=secret");
            try (StoreProcess application = StoreProcess.start(_ -> command)) {
                application.await(
                        "it has started",
                        Duration.ofMinutes(3),
                        () -> application.output().contains("Started Billing"));
                String port = application.output().replaceFirst("(?s).*started on port (\\d+).*", "$1");
                browser.driver.get("http://127.0.0.1:" + port + "/actuator/mandateconsole");
                logIn();
                showsTheWeek();
                retriesAndDiscardsMessages(postgres);
                steersTheJob();
                browser.driver.manage().deleteAllCookies();
                browser.await("#notice", "no longer logged in");
                String link = Objects.requireNonNull(browser.driver.getCurrentUrl());
                browser.driver.get("about:blank");
                browser.driver.get(link);
                logIn();
                browser.await("#election-rows", "billing host-3");
            }
        }
    }

    private void logIn() {
        browser.await("form", "Sign in");
        browser.find("#username").sendKeys("user", Keys.TAB, "secret", Keys.ENTER);
        browser.await("#state", "Live from");
    }

    private void showsTheWeek() throws IOException {
        browser.await("#job-rows", "nightly of billing .* succeeded last failure");
        browser.await("#run-rows", "host-2 .* succeeded .* failed .* not kept .* host-1 .* <h1>Bad Gateway</h1>");
        assertThat(browser.driver.findElements(By.cssSelector(".bars .bad"))).hasSize(4);
        assertThat(browser.driver.findElements(By.cssSelector(".bars .good"))).hasSize(29);
        assertThat(browser.unnamed()).isEmpty();
        assertThat(browser.errors()).allMatch(error -> error.contains("/favicon.ico"));
        browser.screenshot("history");
    }

    private void retriesAndDiscardsMessages(EmbeddedPostgres postgres) throws Exception {
        try (Connection database = postgres.getPostgresDatabase().getConnection();
                Statement statement = database.createStatement()) {
            statement.execute("""
                    INSERT INTO mandate_outbox (id, state, handler, due, first_call, attempt, cause, payload)
                    SELECT gen_random_uuid(), 4, name, 1.7e12, 1.6e12, 30, '<b>declined</b>',
                      '{"night":"1999-01-01T00:00:00Z"}'
                    FROM unnest(ARRAY['charge', 'receipt']) name""");
        }
        browser.await("nav", "Outbox");
        browser.follow("Outbox");
        assertThat(browser.await("#dead-rows", "charge .* 30 <b>declined</b> Retry Discard"))
                .doesNotContain("1999");
        assertThat(browser.unnamed()).isEmpty();
        browser.screenshot("outbox");
        browser.find("[aria-label^=Retry][aria-label$=charge]").click();
        browser.await("#question", "may have forgotten its key");
        browser.find("#agree").click();
        browser.await("[aria-label^=Discard][aria-label$=receipt]:enabled", ".");
        eventually(
                "the retry has begun", () -> !browser.await("#dead-rows", ".").contains("charge"));
        browser.find("[aria-label^=Discard][aria-label$=receipt]").click();
        browser.find("#agree").click();
        browser.await("#backlog-rows", "None");
        browser.follow("Jobs");
        browser.await("[aria-label^='Pause nightly']", ".");
    }

    private void steersTheJob() {
        browser.find("[aria-label^='Pause nightly of ']").click();
        browser.await("#job-rows", "paused .* Resume");
        browser.find("[aria-label^='Run now nightly of ']").click();
        browser.find("#agree").click();
        browser.await("#run-rows", "requested host-3 .* succeeded");
        browser.follow("Elections");
        browser.await("#election-rows", "billing host-3");
    }

    /** Runs an hourly job through the last seven days in virtual time, on two instances in turn. */
    private static String recordOfLastWeek() {
        VirtualTime time = new VirtualTime();
        SimulatedStore store = new SimulatedStore(time, 1);
        Instant start = Instant.now()
                .truncatedTo(ChronoUnit.HOURS)
                .minus(Duration.ofDays(7))
                .plusSeconds(60);
        Random random = new Random(1);
        for (String name : List.of("host-1", "host-2")) {
            VirtualScheduler process = new VirtualScheduler(time, name);
            process.setWallForward(Duration.between(process.now().wallTime(), start.plusNanos(time.nanos()))
                    .toNanos());
            Election election = process.election(store.client(process), 1)
                    .name("billing")
                    .candidate(name)
                    .ttl(Duration.ofHours(1))
                    .executor(new VirtualExecutor(process))
                    .join();
            election.schedule(Schedule.fixedRate(Duration.ofHours(1)))
                    .name("nightly")
                    .start((term, slot) -> {
                        boolean fails = Set.of(3L, 50L, 51L, 165L)
                                .contains(Duration.between(start, slot).toHours());
                        process.stallHere(Duration.ofMillis(fails ? 10_000 : random.nextInt(2_000, 6_000))
                                .toNanos());
                        if (fails) {
                            throw new IOException("the bank has answered <h1>Bad Gateway</h1>");
                        }
                    });
            time.runFor(Duration.ofHours(84));
            assertThat(time.runUntil(election.closeAsync()::isDone, Duration.ofMinutes(1)))
                    .isTrue();
        }
        return JobRecordText.write(
                JobRecordText.read(store.entries(RECORD).get(0).value()).arrived());
    }
}
