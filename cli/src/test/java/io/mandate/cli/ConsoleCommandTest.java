package io.mandate.cli;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.cli.exit.ExitCode;
import io.mandate.election.Election;
import io.mandate.election.Schedule;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import io.mandate.server.FreePorts;
import io.mandate.store.etcd.EtcdStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code mandate console} over HTTP, on a store with etcd's API. */
@Timeout(120)
@Tag("slow")
class ConsoleCommandTest {
    private static final String TOKEN = "0123456789abcdef";
    private static final String VIEW = "POST /v3/mandate/console";
    private static final String JOB = "POST /v3/mandate/job";
    private static final String HOST = "Host: localhost:1";
    private static final String LOGIN = "Authorization: " + TOKEN;

    @TempDir
    private Path directory;

    private final List<RunningCommand> consoles = new ArrayList<>();
    private int port;

    @AfterEach
    void stop() throws Exception {
        for (RunningCommand console : consoles) {
            console.interrupt();
            assertThat(console.exitCode()).isZero();
            assertThat(console.out() + console.err()).doesNotContain(TOKEN);
        }
    }

    private void start(String... arguments) {
        RunningCommand console = RunningCommand.start(
                Stream.concat(Stream.of("console", "--listen=127.0.0.1:0", "--timeout=30s"), Stream.of(arguments))
                        .toArray(String[]::new));
        consoles.add(console);
        console.awaitOut("/console");
        port = URI.create(console.out().get(0)).getPort();
    }

    private String tokenFile(String token) throws IOException {
        return "--token-file=" + Files.writeString(directory.resolve("token"), token + "\n");
    }

    /** By a socket, because the JDK's client sets the Host itself. */
    private String send(String request, String body, String... headers) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            String text = request + " HTTP/1.1\r\n" + String.join("\r\n", headers)
                    + "\r\nConnection: close\r\nContent-Length: " + body.length() + "\r\n\r\n"
                    + body.replace('\'', '"');
            socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8).replace('"', '\'');
        }
    }

    @Test
    void findsTheElectionsOfANodeAndSteersItsJobsOnlyIfAllowed() throws Exception {
        try (OneNode node = OneNode.start(directory);
                LeaseStore store = Stores.open(
                        "etcd://" + node.endpoint(),
                        Duration.ofSeconds(30),
                        getClass().getClassLoader());
                Election shop = Election.on(store)
                        .name("shop")
                        .candidate("ada")
                        .ttl(Duration.ofMinutes(1))
                        .join()) {
            shop.schedule(Schedule.fixedRate(Duration.ofDays(1))).name("bill").start((term, slot) -> {});
            eventually("the job is listed", () -> !shop.jobs().list().get().isEmpty());
            String pause = "{'election':'shop','name':'bill','action':'PAUSE'}";

            start("--store=" + node.url());
            assertThat(send(VIEW, "{}", HOST)).contains("'name':'shop','leader':'ada'", "'ttl_millis':'60000'");
            assertThat(send(VIEW, "{'section':'JOBS'}", HOST))
                    .contains("'name':'bill'")
                    .doesNotContain("may_steer");
            assertThat(send(JOB, pause, HOST)).contains(" 403 ", "only reads");

            start("--store=" + node.url(), "--allow-actions", tokenFile(TOKEN), "shop");
            assertThat(send(JOB, pause, HOST)).contains(" 401 ");
            assertThat(send(JOB, pause, HOST, LOGIN, "Origin: http://other.example"))
                    .contains(" 403 ");
            assertThat(shop.jobs().status("bill").get().paused()).isFalse();
            String withoutPort = "Host: localhost";
            String page = "Origin: http://localhost:8443";
            assertThat(send(VIEW, "{}", withoutPort, LOGIN, page)).contains(" 403 ", "$http_host");
            assertThat(send(VIEW, "{}", withoutPort, LOGIN, page, "Sec-Fetch-Site: same-origin"))
                    .contains(" 200 ");
            assertThat(send(JOB, pause, HOST, LOGIN, "Origin: http://localhost:1"))
                    .contains(" 200 ");
            assertThat(send(VIEW, "{'section':'JOBS'}", HOST, LOGIN)).contains("'paused':true", "'may_steer':true");
            assertThat(send(JOB, pause.replace("bill", "bil"), HOST, LOGIN)).contains(" 404 ", "name one of [bill]");
            assertThat(send(JOB, "{'election':'shop'}", HOST, LOGIN)).contains(" 400 ", "no action");
        }
    }

    @Test
    void aRunWhoseTermHasEndedIsCutOff() throws Exception {
        String key = "mandate/history/shop/job/=bill/state";
        String jobs = "{'section':'JOBS'}";
        try (OneNode node = OneNode.start(directory);
                EtcdStore store = EtcdStore.connect(node.url())) {
            start("--store=" + node.url());
            Entry whileRunning;
            try (Election shop =
                    Election.on(store).name("shop").ttl(Duration.ofMinutes(1)).join()) {
                CountDownLatch end = new CountDownLatch(1);
                shop.schedule(Schedule.fixedRate(Duration.ofSeconds(1)))
                        .name("bill")
                        .start((term, slot) -> end.await());
                eventually("it runs", () -> send(VIEW, jobs, HOST).contains("'result':'RUNNING'"));
                assertThat(Outcome.onStore(node.url(), "jobs", "shop").out().get(1))
                        .matches("bill +running .*");
                whileRunning = store.read(key).get().orElseThrow();
                end.countDown();
            }
            // The record is now as a killed leader leaves it.
            store.compareAndSet(key, store.read(key).get().orElseThrow().version(), whileRunning.value(), 0)
                    .get();

            start("--store=" + node.url(), "shop");
            assertThat(send(VIEW, jobs, HOST)).contains("'result':'CUT_OFF'").doesNotContain("RUNNING");
            assertThat(Outcome.onStore(node.url(), "jobs", "shop").out().get(1)).matches("bill +cut_off .*");

            store.grant(60_000)
                    .thenCompose(lease ->
                            store.compareAndSet("shop/" + Long.toHexString(lease.leaseId()), 0, "bob", lease.leaseId()))
                    .get();
            assertThat(Outcome.onStore(node.url(), "jobs", "shop").out().get(1)).matches("bill +cut_off .*");
        }
    }

    @Test
    void namesTheGroupsWhenOneLacksAnElection() throws Exception {
        int home = EtcdStore.groupOf("alpha", 4);
        try (OneNode node = OneNode.start(directory, 4)) {
            start("--store=" + node.url(), "alpha");

            assertThat(send(VIEW, "{}", HOST))
                    .contains("Group 0 has no election", "4 groups", "--group", "'home_group':" + home);
            for (String command : List.of("history", "partitions")) {
                assertThat(Outcome.onStore(node.url(), command, "alpha").err()).contains("4 groups");
            }
            assertThat(Outcome.onStore(node.url(), "jobs", "alpha").err())
                    .contains("Only group " + home + " of", "4 groups", "--group");
            assertThat(Outcome.onStore(node.url(), "jobs", "alpha", "--run=bill")
                            .err())
                    .contains("4 groups");
        }
    }

    @Test
    void showsAUserWhatItMayReadAndNamesTheRest() throws Exception {
        try (OneNode node = OneNode.start(directory)) {
            try (EtcdStore store = EtcdStore.connect(node.url())) {
                String term = "\tada\t2026-01-01T00:00:00Z\t-\t-";
                store.compareAndSet("mandate/history/shop/terms", 0, "1" + term, 0)
                        .get();
                store.compareAndSet("mandate/history/moved/terms", 0, "1000000" + term, 0)
                        .get();
            }
            port = URI.create(node.url()).getPort();
            addReaderOf("shop/", "mandate/history/shop/", "moved/", "mandate/history/moved/");

            start("--store=" + node.url(), "--user=reader", "--password=pw", "shop");
            assertThat(send(VIEW, "{}", HOST)).contains("'name':'shop'").doesNotContain("notice");

            start("--store=" + node.url(), "--user=reader", "--password=pw", "shop", "orders", "moved");
            assertThat(send(VIEW, "{}", HOST))
                    .contains("'name':'shop'", "the prefixes orders/ and", "the prefix mandate/origin/")
                    .doesNotContain("has no election");
        }
    }

    private void addReaderOf(String... prefixes) throws IOException {
        auth("role/add", "{'name':'reader'}");
        Base64.Encoder base64 = Base64.getEncoder();
        for (String prefix : prefixes) {
            String from = base64.encodeToString(prefix.getBytes(StandardCharsets.UTF_8));
            String to = base64.encodeToString(prefix.replaceAll("/$", "0").getBytes(StandardCharsets.UTF_8));
            auth("role/grant", "{'name':'reader','perm':{'key':'" + from + "','range_end':'" + to + "'}}");
        }
        for (String user : List.of("root", "reader")) {
            auth("user/add", "{'name':'" + user + "','password':'pw'}");
            auth("user/grant", "{'user':'" + user + "','role':'" + user + "'}");
        }
        auth("enable", "{}");
    }

    private void auth(String path, String body) throws IOException {
        assertThat(send("POST /v3/auth/" + path, body, HOST)).contains(" 200 ");
    }

    /** No request gets as far as the store. */
    @Test
    void answersOnlyItsOwnPageWithItsToken() throws Exception {
        start("--store=127.0.0.1:" + FreePorts.one(), tokenFile(TOKEN), "--allow-host=Console.example");

        assertThat(send("GET /console", "", HOST)).contains(" 200 ", "data-host='command'", "default-src 'self'");
        assertThat(send("GET /", "", "Host: console.example")).contains(" 303 ");
        assertThat(send("GET /console/../pom.xml", "", HOST)).contains(" 404 ");
        for (String host : List.of("other.example", "localhost.other.example", "192.0.2.1", "a@localhost", "")) {
            assertThat(send("GET /console", "", "Host: " + host)).as(host).contains(" 403 ", "--allow-host");
        }
        for (String origin : List.of("null", "http://localhost:2", "https://other.example")) {
            assertThat(send(VIEW, "{}", HOST, LOGIN, "Origin: " + origin))
                    .as(origin)
                    .contains(" 403 ");
        }
        assertThat(send(VIEW + "?token=" + TOKEN, "{}", HOST)).contains(" 401 ");
        assertThat(send(VIEW, "{}", HOST, LOGIN + "0")).contains(" 401 ").doesNotContain(TOKEN);
        assertThat(send("GET /v3/mandate/job", "", HOST, LOGIN)).contains(" 405 ");
        assertThat(send(VIEW, " ".repeat(16_385), HOST, LOGIN)).contains(" 413 ");
        assertThat(send(VIEW, "{", HOST, "Authorization: Bearer " + TOKEN)).contains(" 400 ");
        tokenFile("another-token-of-the-file");
        assertThat(send(VIEW, "{", HOST, LOGIN)).contains(" 401 ");
    }

    @Test
    void refusesToStartWithoutTheTokenThatItNeeds() throws Exception {
        String store = "--store=127.0.0.1:" + FreePorts.one();
        Map<String, String> refusals = Map.of(
                "--allow-actions", "needs a token",
                "--allow-host=console.example", "needs a token",
                "--listen=0.0.0.0:0", "is not loopback",
                "--listen=2390", "HOST:PORT",
                "/shop", "slash");
        for (Map.Entry<String, String> refusal : refusals.entrySet()) {
            RunningCommand refused = RunningCommand.run("console", store, refusal.getKey());
            assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
            assertThat(refused.err()).contains(refusal.getValue());
        }
        assertThat(RunningCommand.run("console", store, tokenFile("too-short")).err())
                .contains("16 to 1024 characters")
                .doesNotContain("too-short");
    }
}
