package io.mandate.verify.clients;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.Schedule;
import io.mandate.election.partition.Partition;
import io.mandate.election.partition.PartitionMembership;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.election.store.LeaseStore;
import io.mandate.fixtures.ExternalTool;
import io.mandate.server.FreePorts;
import io.mandate.store.etcd.EtcdOptions;
import io.mandate.store.etcd.EtcdSecurity;
import io.mandate.store.etcd.EtcdStore;
import io.mandate.testkit.StoreProcess;
import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.TestedServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** The console of real nodes, in a real browser. */
@Tag("servers")
@Timeout(600)
class ConsoleTest {
    @AutoClose
    private final Browser browser = new Browser();

    @TempDir
    private Path directory;

    private static EtcdStore connect(ProcessCluster cluster) {
        return EtcdStore.connect(EtcdOptions.of(cluster.endpoints()).withRequestTimeout(Duration.ofSeconds(20)));
    }

    @Test
    void showsElectionsKeysAndNodesAsTheyChange() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.of(
                        TestedServer.mandate(), 3, directory, "--groups=3", "--election-timeout=3000")
                .start()) {
            browser.driver.get(cluster.node(0).clientUrl() + "/console");
            try (EtcdStore store = connect(cluster);
                    ElectionRuntime runtime = ElectionRuntime.create()) {
                showsAKilledLeader(cluster, Election.on(store).runtime(runtime).ttl(Duration.ofSeconds(15)));
                showsKeys(store);
                browser.follow("Leases");
                browser.await("#lease-rows", "15.0 s [\\d.]+ s 4 billing/\\S+ read-only");
            }
            browser.follow("Elections");
            browser.await("#election-rows", "billing no leader");
            showsAKilledNode(cluster);
        }
    }

    private void showsAKilledLeader(ProcessCluster cluster, ElectionBuilder candidates) throws Exception {
        candidates.name("nightly-report").candidate("host-3").join().runInEveryTerm(term -> {});
        candidates.name("search-index").candidate("host-1").join().runInEveryTerm(term -> {});
        Election first = candidates.name("billing").candidate("host-1").join();
        first.runInEveryTerm(term -> {});
        browser.await("#election-rows", "billing host-1 \\d+ [\\d.]+ s 1");
        List<String> elect = new ArrayList<>(TestedServer.mandate().command());
        elect.remove("server");
        elect.addAll(List.of(
                "elect",
                "billing",
                "--candidate=host-2",
                "--ttl=4s",
                "--group=0",
                "--store=" + cluster.node(0).clientUrl()));
        try (StoreProcess second = StoreProcess.start(_ -> elect)) {
            browser.await("#queue", "Next: host-2");
            candidates.candidate("host-3").join().runInEveryTerm(term -> {});
            browser.await("#queue", "host-2, host-3");
            first.resign();
            browser.await("#term-rows", "host-2 .* leads host-1 .* resigned");
            second.kill();
        }
        browser.await("#election-rows", "billing host-3 \\d+");
        browser.await("#term-rows", "host-3 .* [2-9]\\d*\\.\\d s leads host-2 .* lease expired");
        browser.await("#news", "host-3 leads billing");
        check("elections");
    }

    private void showsKeys(LeaseStore store) throws IOException {
        store.compareAndSet("config/region", 0, "eu-central", 0)
                .toCompletableFuture()
                .join();
        browser.follow("Keys");
        browser.await("#key-rows", "billing/");
        browser.type("/", "config/", Keys.ENTER);
        browser.await("#key-rows tbody", "^config/region eu-central \\d+ ?$");
        store.compareAndSet("config/banner", 0, "<b>Sale</b>", 0)
                .toCompletableFuture()
                .join();
        store.grant(2_000).thenCompose(lease -> store.compareAndSet("config/maintenance", 0, "on", lease.leaseId()));
        browser.await("#event-rows", "config/maintenance delete .* config/banner put <b>Sale</b>");
        check("keys");
    }

    private void showsAKilledNode(ProcessCluster cluster) throws IOException {
        int leading = cluster.awaitLeader();
        ClusterNode leader = cluster.node(leading);
        ClusterNode watched = cluster.node((leading + 1) % 3);
        browser.driver.get(watched.clientUrl() + "/console#section=nodes");
        browser.find("#dark").sendKeys(Keys.SPACE);
        browser.await("#news", "3 of 3");

        leader.kill9();

        browser.await("#node-rows", leader.name() + " no answer");
        browser.await("#replica-rows", "0 \\S+ leader .* 1 \\S+ leader .* 2 \\S+ leader");
        check("nodes");
        cluster.node((leading + 2) % 3).kill9();
        browser.await("#notice", "no Raft leader");
        watched.kill9();
        browser.await("#state", "Not connected");
        watched.launch();
        browser.await("#state", "Live from");
    }

    @Test
    void ordersTermsWhoseTokensADoubleCannotTellApart() throws Exception {
        try (ProcessCluster cluster =
                ProcessCluster.of(TestedServer.mandate(), 1, directory).start()) {
            browser.driver.get(cluster.node(0).clientUrl() + "/console");
            String history = "130000000000000001\tada\t2026-01-01T00:00:00Z\t-\t-\n"
                    + "130000000000000002\tbob\t2026-01-02T00:00:00Z\t-\t-";

            Object rows = browser.driver.executeAsyncScript("""
                    const [history, done] = arguments;
                    import('/console/history.js').then(({ showElection }) => {
                      showElection({ name: 'billing', history });
                      done(document.querySelector('#term-rows').textContent);
                    });
                    """, history);

            assertThat(rows).asString().containsSubsequence("130000000000000002", "130000000000000001");
        }
    }

    @Test
    void showsWhatABrowserWouldHideAndScrollsToTheChosenElection() throws Exception {
        try (ProcessCluster cluster =
                        ProcessCluster.of(TestedServer.mandate(), 1, directory).start();
                EtcdStore store = connect(cluster);
                ElectionRuntime runtime = ElectionRuntime.create()) {
            store.compareAndSet("odd ", 0, "a  b\nc" + Character.toString(0x202e) + "d e", 0)
                    .toCompletableFuture()
                    .join();
            browser.driver.get(cluster.node(0).clientUrl() + "/console#section=keys");
            browser.await("#key-rows", "odd␣ a␣␣b↵ cU\\+202Ed e");

            ElectionBuilder candidates = Election.on(store).runtime(runtime).ttl(Duration.ofMinutes(1));
            for (int i = 10; i < 70; i++) {
                candidates.name("job-" + i).join().runInEveryTerm(term -> {});
            }
            browser.follow("Elections");
            browser.await("#election-rows", "job-11 .* job-50 .* job-69 ");
            browser.follow("job-11");
            browser.await("#election h2", "job-11");

            assertThat(browser.driver.executeScript(
                            "return document.querySelector('#term-rows').getBoundingClientRect().top < innerHeight"))
                    .isEqualTo(true);
            assertThat(browser.errors()).isEmpty();
        }
    }

    @Test
    void showsPartitionsAsTheyMove() throws Exception {
        showsPartitions(300);
    }

    @Test
    @Tag("long")
    void showsTenThousandPartitions() throws Exception {
        showsPartitions(10_000);
    }

    private void showsPartitions(int count) throws Exception {
        try (ProcessCluster cluster =
                        ProcessCluster.of(TestedServer.mandate(), 1, directory).start();
                EtcdStore store = connect(cluster);
                ElectionRuntime runtime = ElectionRuntime.create()) {
            PartitionedWorkload orders = PartitionedWorkload.of(store, "orders", count)
                    .runtime(runtime)
                    .ttl(Duration.ofMinutes(1))
                    .rebalanceDelay(Duration.ofSeconds(1));
            List<PartitionMembership> members = IntStream.rangeClosed(1, 5)
                    .mapToObj(host -> orders.member("host-" + host).joinAsync(Partition::drainRequested))
                    .toList();
            browser.driver.get(cluster.node(0).clientUrl() + "/console#section=partitions");
            browser.find("#dark").click();
            browser.await("#owner-rows", String.format(Locale.ENGLISH, "( host-. %,d){5}", count / 5));

            members.get(4).drain();

            browser.await("#owner-rows", String.format(Locale.ENGLISH, "( host-. %,d){4}", count / 4));
            String owner = eventually(
                            "the owner's term has begun",
                            () -> members.stream()
                                    .filter(member -> member.owned().containsKey(count - 2))
                                    .findAny(),
                            Optional::isPresent)
                    .orElseThrow()
                    .member();
            browser.find("#map").sendKeys(Keys.END, Keys.ARROW_LEFT);
            browser.await("#partition", "Partition " + (count - 2) + ": " + owner);
            check("partitions");
            browser.type(Keys.ENTER);
            browser.await("#election-rows", "orders/" + (count - 2) + " " + owner);
        }
    }

    @Test
    void needsAUserAndOffersOnlyWhatThatUserMayDo() throws Exception {
        String secure = "https://127.0.0.1:" + FreePorts.one();
        try (ProcessCluster cluster = ProcessCluster.of(
                TestedServer.mandate(), 1, directory, "--bcrypt-cost=4", "--cors=https://example.org", "--auto-tls")) {
            ClusterNode node = cluster.node(0);
            node.launch("--listen-client-urls=" + node.clientUrl() + "," + secure);
            node.awaitReady(ProcessCluster.READY_TIMEOUT);
            addUsersAndALease(new Etcdctl(ExternalTool.ETCDCTL_3_5.path(), cluster));
            browser.driver.get(secure + "/console#section=leases");

            logIn("reader", "wrong");
            browser.await("#failure", "authentication failed");
            browser.driver.navigate().refresh();
            logIn("reader", "pw");
            browser.await("#lease-rows", "app/key read-only");
            browser.find("#log-out").click();
            logIn("root", "secret");
            browser.await("#lease-rows", "app/key Revoke");
            browser.find("#lease-rows button").click();
            browser.driver.switchTo().alert().accept();

            browser.await("#lease-rows", "None");
            steersAJob(node);
        }
    }

    private void steersAJob(ClusterNode node) {
        EtcdOptions asRoot = EtcdOptions.ofAddress(node.clientUrl())
                .withSecurity(EtcdSecurity.NONE.withCredentials("root", "secret"));
        try (EtcdStore store = EtcdStore.connect(asRoot.withRequestTimeout(Duration.ofSeconds(20)));
                Election shop = Election.on(store).name("shop").candidate("ada").join()) {
            shop.schedule(Schedule.fixedRate(Duration.ofDays(1))).name("bill").start((term, slot) -> {});
            browser.follow("Jobs");
            browser.await("#job-rows", "bill of shop .* Pause");
            browser.find("[aria-label^='Pause bill of ']").click();
            browser.await("#job-rows", "paused .* Resume");
        }
    }

    private static void addUsersAndALease(Etcdctl etcdctl) {
        String lease =
                etcdctl.run("", List.of("lease", "grant", "600")).stdout().split(" ", -1)[1];
        for (String line : List.of(
                "put app/key 1 --lease " + lease,
                "user add root:secret",
                "user add reader:pw",
                "role add reader",
                "role grant-permission reader read app/ --prefix",
                "user grant-role reader reader",
                "auth enable")) {
            assertThat(etcdctl.run("", List.of(line.split(" ", -1))).exitCode())
                    .as(line)
                    .isZero();
        }
    }

    private void logIn(String user, String password) {
        browser.await("#login", "Log in");
        browser.type(user, Keys.TAB, password, Keys.ENTER);
    }

    private void check(String section) throws IOException {
        assertThat(browser.unnamed()).isEmpty();
        assertThat(browser.errors()).isEmpty();
        browser.screenshot(section);
    }
}
