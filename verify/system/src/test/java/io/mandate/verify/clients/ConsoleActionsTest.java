package io.mandate.verify.clients;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Election;
import io.mandate.election.Schedule;
import io.mandate.election.internal.RunSignals;
import io.mandate.fixtures.ExternalTool;
import io.mandate.store.etcd.EtcdOptions;
import io.mandate.store.etcd.EtcdSecurity;
import io.mandate.store.etcd.EtcdStore;
import io.mandate.testkit.StoreProcess;
import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.TestedServer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;

/** What the console tells an operator about jobs and logins, and what its buttons then do. */
@Tag("servers")
@Timeout(600)
class ConsoleActionsTest {
    private static final Schedule NEVER = Schedule.fixedRate(Duration.ofDays(3_000));

    @AutoClose
    private final Browser browser = new Browser();

    @TempDir
    private Path directory;

    private ProcessCluster withUsers(int nodes, String... flags) {
        ProcessCluster cluster = ProcessCluster.of(
                        TestedServer.mandate(),
                        nodes,
                        directory,
                        Stream.concat(Stream.of("--bcrypt-cost=4"), Stream.of(flags))
                                .toArray(String[]::new))
                .start();
        Etcdctl etcdctl = new Etcdctl(ExternalTool.ETCDCTL_3_5.path(), cluster);
        for (String line : List.of("put secret 1", "user add root:pw", "user add guest:pw", "auth enable")) {
            assertThat(etcdctl.run("", List.of(line.split(" ", -1))).exitCode())
                    .as(line)
                    .isZero();
        }
        return cluster;
    }

    private static EtcdStore asRoot(ProcessCluster cluster) {
        return EtcdStore.connect(EtcdOptions.of(cluster.endpoints())
                .withSecurity(EtcdSecurity.NONE.withCredentials("root", "pw"))
                .withRequestTimeout(Duration.ofSeconds(20)));
    }

    private void logIn(ClusterNode node, String place) {
        browser.driver.get(node.clientUrl() + "/console#" + place);
        browser.await("#login", "Log in");
        browser.type("root", Keys.TAB, "pw", Keys.ENTER);
        browser.await("#state", "as root");
    }

    private void ask(String button, String question) {
        browser.await("[aria-label^='" + button + "']:enabled", ".");
        browser.find("[aria-label^='" + button + "']").click();
        browser.await("#question", question);
    }

    @Test
    void aButtonActsOnTheJobThatIsShown() throws Exception {
        try (ProcessCluster cluster = withUsers(1);
                EtcdStore store = asRoot(cluster);
                Election east = Election.on(store).name("east").join();
                Election west = Election.on(store).name("west").join()) {
            for (Election each : List.of(east, west)) {
                each.schedule(Schedule.fixedRate(Duration.ofSeconds(4)))
                        .name("report")
                        .start((term, slot) -> {
                            each.jobs().pause("report").get();
                            throw new IOException("no report");
                        });
            }
            logIn(cluster.node(0), "section=jobs&name=east/report");
            browser.await("#job-rows", "of east .* 1 given up .* of west .* 1 given up");
            browser.await("#unfinished-rows", "given up");
            browser.driver.executeScript("location.hash = 'section=jobs&name=west/report'");
            browser.await("#job h2", "report of west");

            ask("Dismiss report", "Dismiss report of west");
            browser.find("#agree").click();

            eventually(
                    "it is dismissed",
                    () -> west.jobs().unfinished("report").get().slots().isEmpty());
            assertThat(east.jobs().unfinished("report").get().slots()).hasSize(1);
        }
    }

    @Test
    void theHistoryHasCausesAndSkippedSlotsAndIsRedOnlyWhileSomethingIsWrong() throws Exception {
        AtomicBoolean fails = new AtomicBoolean(true);
        try (ProcessCluster cluster = withUsers(1);
                EtcdStore store = asRoot(cluster)) {
            logIn(cluster.node(0), "section=jobs&name=shop/bill");
            browser.await("#notice", "Nothing here has the name");
            try (Election shop = Election.on(store).name("shop").join()) {
                shop.schedule(NEVER).name("bill").start((term, slot) -> {
                    if (fails.getAndSet(false)) {
                        throw new IllegalStateException("bad SQL grammar", new SQLException("column total is missing"));
                    }
                });
                ask("Run now bill", "extra slot of bill of shop");
                browser.find("#agree").click();
                browser.await("#run-rows", "bad SQL grammar; caused by .* column total is missing");
                ask("Retry bill", "Retry");
                browser.find("#agree").click();
                assertThat(browser.await("#job-rows", "succeeded")).doesNotContain("given up");
                ask("Run now bill", "The last extra run began .* ago");
                browser.find("#decline").click();
                fitsAPhone();
                showsAPause(cluster, shop);
            }
            browser.await("#job-rows", "bill of shop .* no instance .* succeeded");
            assertThat(browser.driver.findElements(By.cssSelector("#job-rows .good")))
                    .isEmpty();
            assertThat(browser.errors()).isEmpty();
        }
    }

    private void fitsAPhone() throws IOException {
        browser.driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", 375, "height", 860, "deviceScaleFactor", 1, "mobile", true));
        assertThat(browser.driver.findElements(By.cssSelector("#job-rows :is(td, button)")))
                .allMatch(part -> part.getRect().getX() + part.getRect().getWidth() <= 375);
        browser.screenshot("phone");
    }

    private void showsAPause(ProcessCluster cluster, Election shop) throws Exception {
        shop.schedule(Schedule.fixedRate(Duration.ofMillis(200))).name("tick").start((term, slot) -> {});
        browser.await("#job-rows", "tick .* succeeded");
        browser.follow("tick");
        shop.jobs().pause("tick").get();
        Instant paused = Instant.now();
        eventually("slots have passed", () -> Instant.now().isAfter(paused.plusSeconds(1)));
        ask("Skip tick", "never run");
        browser.find("#agree").click();
        browser.await("#skipped-rows", "the job was paused");

        List<String> command = new ArrayList<>(TestedServer.mandate().command());
        command.remove("server");
        command.addAll(List.of(
                "jobs",
                "shop",
                "--history=tick",
                "--user=root",
                "--password=pw",
                "--store=" + cluster.node(0).clientUrl()));
        try (StoreProcess history = StoreProcess.start(_ -> command)) {
            eventually(
                    "it has printed",
                    history::output,
                    Pattern.compile("skipped +paused: \\d+ slots up to").asPredicate());
        }
    }

    @Test
    void aPartitionIsShownWithItsOwnInstance() throws Exception {
        CountDownLatch hangs = new CountDownLatch(1);
        try (ProcessCluster cluster = withUsers(1);
                EtcdStore store = asRoot(cluster)) {
            logIn(cluster.node(0), "section=jobs");
            try (Election first =
                    Election.on(store).name("shop").candidate("ada").join()) {
                first.schedule(NEVER).name("bill").partitions(2).startRuns(run -> {});
                browser.await("#job-partition-rows", "0 .* ada .*1 .* ada");
                first.jobs().runNow("bill").get();
                browser.await("#job-partition-rows", "(succeeded.*){2}");
            }
            try (Election second =
                    Election.on(store).name("shop").candidate("bob").join()) {
                second.schedule(NEVER).name("bill").partitions(2).startRuns(run -> {});
                second.schedule(NEVER).name("send").partitions(2).startRuns(run -> {
                    RunSignals.PieceLog pieces =
                            RunSignals.of(run).orElseThrow().pieces();
                    if (run.job().contains("~1of")) {
                        pieces.begins("mail");
                    }
                    hangs.await();
                });
                browser.await("#job-partition-rows", "0 waiting bob .*1 waiting bob");
                assertThat(browser.await("#job-rows", "succeeded")).doesNotContain("ada");
                browser.await("#job-rows", "send of shop");
                browser.follow("send");
                browser.await("#job h2", "send");
                browser.await("#job-partition-rows", "0 waiting bob .*1 waiting bob");
                second.jobs().runNow("send~0of2").get();
                browser.await("#job-partition-rows", "0 running");
                second.jobs().runNow("send~1of2").get();
                browser.await("#job-rows", "in mail since");

                Instant began = second.jobs()
                        .status("send~1of2")
                        .get()
                        .running()
                        .orElseThrow()
                        .began();
                assertThat(browser.find("#job-rows tr:last-child td.state time").getDomProperty("title"))
                        .startsWith(
                                began.truncatedTo(ChronoUnit.MILLIS).toString().replace("Z", ""));
                hangs.countDown();
            }
        }
    }

    @Test
    void aLogoutEndsItsTokenEverywhere() throws Exception {
        try (ProcessCluster cluster = withUsers(3)) {
            logIn(cluster.node(0), "section=keys");
            Object token = browser.driver.executeScript("return sessionStorage.token");
            browser.find("#log-out").click();
            browser.await("#login", "Log in");

            browser.driver.get(cluster.node(1).clientUrl() + "/console#section=nodes");
            browser.await("#login", "Log in");
            browser.driver.executeScript("sessionStorage.token = arguments[0]; location.reload()", token);
            eventually(
                    "the token is refused", () -> browser.driver.executeScript("return sessionStorage.token") == null);
        }
    }

    @Test
    void rootLogsInWithoutAMajority() {
        try (ProcessCluster cluster = withUsers(3)) {
            cluster.node(0).kill9();
            cluster.node(1).kill9();

            logIn(cluster.node(2), "section=nodes");
            browser.await("#news", "1 of 3");
        }
    }

    @Test
    void thePageForgetsWhatAnExpiredTokenHasSeen() {
        try (ProcessCluster cluster = withUsers(1)) {
            logIn(cluster.node(0), "section=keys");
            browser.await("#key-rows", "secret");

            browser.driver.executeScript("sessionStorage.token = 'expired'; location.hash = 'section=keys&key=s'");
            browser.await("#login", "Log in");

            eventually(
                    "the keys are gone",
                    () -> !String.valueOf(browser.driver.getPageSource()).contains("secret"));
        }
    }
}
