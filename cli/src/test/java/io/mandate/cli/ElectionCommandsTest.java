package io.mandate.cli;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.cli.exit.ExitCode;
import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.Schedule;
import io.mandate.election.guard.Fence;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import io.mandate.store.etcd.EtcdStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands that take part in elections or show them, against a single node. */
@Tag("slow")
@Timeout(120)
class ElectionCommandsTest {
    @TempDir
    private static Path directory;

    private static OneNode node;
    private static String url;
    private static EtcdStore store;

    @BeforeAll
    static void startNode() throws Exception {
        node = OneNode.start(directory);
        url = node.url();
        store = EtcdStore.connect(url);
    }

    @AfterAll
    static void stopNode() {
        store.close();
        node.close();
    }

    private static Outcome mandate(String command, String... arguments) {
        return Outcome.onStore(url, command, arguments);
    }

    private static Leadership lead(String name, String candidate) throws Exception {
        return Election.on(store)
                .name(name)
                .candidate(candidate)
                .ttl(Duration.ofMinutes(1))
                .join()
                .lead()
                .get(30, TimeUnit.SECONDS);
    }

    @Test
    void aMoveGivesARenamedElectionItsResourcesAndIsMadeOnce() throws Exception {
        Fence fence;
        try (Leadership before = lead("shop", "old")) {
            fence = Fence.NONE.admit("invoices", before.term());
        }
        String[] move = {"store", "--name", "rename", "--former-name", "shop", "--also", "pay", "--from", url};

        assertThat(mandate("move", move).out()).containsExactly("moved store with pay");
        move[move.length - 1] = "etcd://127.0.0.1:1";
        assertThat(mandate("move", move).out()).containsExactly("move rename of store was made before");
        assertThat(mandate("lock", "shop/7").err().toString()).contains("move 'rename'");
        assertThat(mandate("move", "pay", "--name", "rename").out())
                .containsExactly("move rename of pay was made before");

        try (Leadership after = lead("store", "new")) {
            assertThat(fence.admit("invoices", after.term()).token()).isGreaterThan(fence.token());
            assertThat(String.join(" ", mandate("leader", "store", "-o", "json").out()))
                    .contains(Long.toString(after.term().token()));
        }
        assertThat(mandate("move", "store", "--name", "typo", "--former-name", "shpo")
                        .err()
                        .toString())
                .contains("no candidates, history or jobs of election shpo");
        assertThat(mandate("move", "store", "--name", "far", "--above-token", "-1")
                        .exitCode())
                .isEqualTo(2);
    }

    private static String contentOnceThere(Path file) {
        return eventually(
                        "text in " + file,
                        () -> Files.exists(file) ? Files.readString(file) : "",
                        text -> !text.isEmpty())
                .strip();
    }

    @Test
    void runEndsAsItsCommandDoesAndReleasesTheElection() {
        assertThat(mandate("run", "--election", "exit", "--", "sh", "-c", "exit 7")
                        .exitCode())
                .isEqualTo(7);
        assertThat(mandate("leader", "exit").exitCode()).isEqualTo(ExitCode.NO);
        assertThat(mandate("run", "--election", "exit", "--", "sh", "-c", "kill -9 $$")
                        .exitCode())
                .isEqualTo(137);
    }

    @Test
    void leaderDoesNotAnswerForAnElectionWhoseNameContinues() throws Exception {
        try (Leadership below = lead("billing/eu", "host-1")) {
            assertThat(mandate("leader", "billing").exitCode()).isEqualTo(ExitCode.NO);
            assertThat(mandate("leader", "billing/eu").out())
                    .containsExactly("host-1 token " + below.term().token());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader", "history", "jobs", "elect", "lock", "partitions"})
    void aNameThatNoElectionCanHaveIsRefusedInOneLine(String command) {
        Outcome refused = mandate(command, "billing//eu");
        assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(refused.err()).contains("'billing//eu'", "slash", "omit it");
        assertThat(refused.err().lines()).hasSize(1);
        assertThat(refused.out()).isEmpty();
    }

    @Test
    void theCommandFindsItsTokenAndItsElectionInTheEnvironment() throws Exception {
        Path seen = directory.resolve("seen");
        mandate(
                "run",
                "--election",
                "env",
                "--candidate",
                "me",
                "--",
                "sh",
                "-c",
                "echo $MANDATE_ELECTION $MANDATE_CANDIDATE $MANDATE_TOKEN $MANDATE_STORE > " + seen);
        String history = mandate("history", "env", "--json").out().get(0);
        String token = history.replaceAll(".*\"token\":(\\d+).*", "$1");
        assertThat(contentOnceThere(seen)).isEqualTo("env me " + token + " " + url);
        assertThat(history).contains("\"candidate\":\"me\"").contains("\"why\":\"resigned\"");
    }

    @Test
    void aCommandThatFailedIsRunAgainIfAskedTo() throws Exception {
        Path runs = directory.resolve("runs");
        Outcome outcome = mandate(
                "run",
                "--election",
                "again",
                "--restart",
                "on-failure",
                "--",
                "sh",
                "-c",
                "echo x >> " + runs + "; [ $(wc -l < " + runs + ") = 2 ]");
        assertThat(outcome.exitCode()).isZero();
        assertThat(Files.readAllLines(runs)).hasSize(2);
    }

    /**
     * Ends the term of a running command by revoking its lease. With {@code --once}, the command and 'mandate run' must
     * end.
     */
    private static void lose(String name, String grace, String script) throws Exception {
        Path pid = directory.resolve(name + "-pid");
        CompletableFuture<Outcome> running = CompletableFuture.supplyAsync(() -> mandate(
                "run",
                "--election",
                name,
                "--ttl",
                "6s",
                "--grace",
                grace,
                "--once",
                "--",
                "sh",
                "-c",
                "echo $$ > " + pid + "; " + script));
        long child = Long.parseLong(contentOnceThere(pid));
        Entry key = store.list(name + "/", 10).get(30, TimeUnit.SECONDS).get(0);
        store.revoke(key.leaseId()).get(30, TimeUnit.SECONDS);
        assertThat(running.get(60, TimeUnit.SECONDS).exitCode()).isEqualTo(ExitCode.LOST);
        assertThat(ProcessHandle.of(child).map(ProcessHandle::isAlive).orElse(false))
                .isFalse();
    }

    @Test
    void aCommandIsStoppedWhenTheElectionIsLost() throws Exception {
        lose("lost", "10s", "exec sleep 1000");
    }

    @Test
    void aCommandThatIgnoresItsEndIsKilledInTime() throws Exception {
        lose("stubborn", "100ms", "trap '' TERM; while :; do sleep 1; done");
    }

    @Test
    void theLeaderIsShownWithItsToken() throws Exception {
        assertThat(mandate("leader", "shown").out()).containsExactly("nobody");
        try (Leadership leads = lead("shown", "ada")) {
            Outcome shown = mandate("leader", "shown");
            assertThat(shown.exitCode()).isZero();
            assertThat(shown.out()).containsExactly("ada token " + leads.term().token());
            assertThat(mandate("leader", "shown", "--json").out())
                    .containsExactly(
                            "{\"election\":\"shown\",\"leader\":\"ada\",\"token\":%1$d,\"tokenString\":\"%1$d\"}"
                                    .formatted(leads.term().token()));
        }
    }

    @Test
    void aLeaderCannotSendControlCharactersToTheTerminal() throws Exception {
        try (Leadership leads = lead("escaped", "ada")) {
            Entry key = store.list("escaped/", 1).toCompletableFuture().get().get(0);
            store.compareAndSet(key.key(), key.version(), "\u001b[2J", key.leaseId())
                    .toCompletableFuture()
                    .get();
            assertThat(mandate("leader", "escaped").out())
                    .containsExactly("base64:G1sySg== token " + leads.term().token());
        }
    }

    @Test
    void theHistoryTellsTheLatestFirst() throws Exception {
        lead("ended", "ada").close();
        try (Leadership leads = lead("ended", "bob")) {
            // The history is written after a term has begun or ended, and the two writes may arrive in any order.
            List<String> lines = eventually(
                    "two terms, one of them over",
                    () -> mandate("history", "ended").out(),
                    printed -> printed.size() == 3 && printed.get(2).endsWith("resigned"));
            assertThat(lines.get(0)).startsWith("TOKEN");
            assertThat(lines.get(1))
                    .startsWith(Long.toString(leads.term().token()))
                    .contains("bob")
                    .endsWith("-");
            assertThat(lines.get(2)).contains("ada").endsWith("resigned");
        }
        assertThat(mandate("history", "never").exitCode()).isEqualTo(ExitCode.NO);
    }

    @Test
    void aJobWithPartitionsIsOneJob() {
        try (LeaseStore connection = Stores.open("etcd://" + url.replace("http://", ""));
                Election mall =
                        Election.on(connection).name("mall").candidate("ada").join()) {
            mall.schedule(Schedule.fixedDelay(Duration.ofDays(1)))
                    .name("bill")
                    .partitions(2)
                    .start((term, slot) -> {});
            eventually(
                    "it is listed",
                    () -> mandate("jobs", "mall").out(),
                    lines -> lines.contains("bill: 2 partitions, which --partitions prints") && lines.size() == 3);

            assertThat(mandate("jobs", "mall", "--run", "bill", "--json").out().get(0))
                    .contains("\"partitions\":2");

            eventually(
                    "both have run",
                    () -> mandate("jobs", "mall", "--partitions", "bill").out().stream()
                                    .filter(line -> line.matches("bill~[01]of2 +waiting +ada +\\S+Z +succeeded +\\S+"))
                                    .count()
                            == 2);
            assertThat(mandate("jobs", "mall", "--history", "bill").out())
                    .hasSize(3)
                    .anyMatch(line -> line.startsWith("bill~1of2/1 "));
            mandate("jobs", "mall", "--pause", "bill~0of2");
            assertThat(mandate("jobs", "mall").out().get(2)).endsWith("paused among them: 1");
            assertThat(mandate("jobs", "mall", "--retry", "bill", "--slot", "2026-03-01T03:00:00Z")
                            .err())
                    .contains("no unfinished slot at 2026-03-01T03:00:00Z");
            assertThat(mandate("jobs", "mall", "--retry", "bill", "--slot", "today")
                            .err())
                    .contains("'today' is no slot");
        }
    }

    @Test
    void jobsAreShownAndSteered() {
        assertThat(mandate("jobs", "shop").exitCode()).isEqualTo(ExitCode.NO);
        try (LeaseStore connection = Stores.open("etcd://" + url.replace("http://", ""));
                Election shop =
                        Election.on(connection).name("shop").candidate("ada").join()) {
            shop.schedule(Schedule.fixedDelay(Duration.ofDays(1))).name("bill").start((term, slot) -> {});
            eventually("it is listed", () -> mandate("jobs", "shop").out().size() == 2);

            assertThat(mandate("jobs", "shop", "--pause", "bill").out().get(1)).matches("bill +paused( +-){5} +0");
            assertThat(mandate("jobs", "shop", "--run", "bill").exitCode()).isZero();
            eventually(
                    "it has run",
                    () -> mandate("jobs", "shop", "--json").out().get(0),
                    line -> line.contains("\"lastResult\":\"succeeded\",\"lastCandidate\":\"ada\""));
            assertThat(mandate("jobs", "shop", "--resume", "bill", "--json")
                            .out()
                            .get(0))
                    .contains("\"paused\":false");
        }
        assertThat(mandate("jobs", "shop", "--history", "bill").out().get(1))
                .matches("1 +\\S+Z +requested +ada +[0-9.]+s +succeeded +-");
        assertThat(mandate("jobs", "shop", "--history", "bill", "--json").out().get(0))
                .contains("\"run\":1,", "\"result\":\"succeeded\"");
        assertThat(mandate("jobs", "shop", "--history", "bil").exitCode()).isEqualTo(ExitCode.NO);
        Outcome unknown = mandate("jobs", "shop", "--run", "bil");
        assertThat(unknown.exitCode()).isEqualTo(ExitCode.NO);
        assertThat(unknown.err()).contains("'bil'", "[bill]");
        assertThat(mandate("jobs", "shop", "--run", "a/b").exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(mandate("jobs", "shop", "--run", "bill", "--pause", "bill").exitCode())
                .isEqualTo(ExitCode.USAGE);
        assertThat(mandate("jobs", "shop", "--forget", "bill").exitCode()).isZero();
        assertThat(mandate("jobs", "shop").exitCode()).isEqualTo(ExitCode.NO);
    }

    @Test
    void aSlotThatWasGivenUpIsListedAndRetried() {
        try (LeaseStore connection = Stores.open("etcd://" + url.replace("http://", ""));
                Election shop = Election.on(connection).name("mill").join()) {
            shop.schedule(Schedule.fixedDelay(Duration.ofDays(1)))
                    .name("bill")
                    .initialDelay(Duration.ZERO)
                    .startRuns(run -> {
                        if (run.attempt() == 1) {
                            throw new IllegalStateException("no paper");
                        }
                    });
            eventually(
                    "it is given up",
                    () -> String.join("\n", mandate("jobs", "mill").out()),
                    lines -> lines.matches("(?s).*\nbill: slot \\S+Z was given up after attempt 1"));
            Outcome other = mandate("jobs", "mill", "--retry", "bill", "--slot", "2026-03-01T03:00:00Z");
            assertThat(other.exitCode()).isEqualTo(ExitCode.NO);
            assertThat(other.err()).contains("no unfinished slot at 2026-03-01T03:00:00Z: name one of [");

            assertThat(mandate("jobs", "mill", "--retry", "bill").exitCode()).isZero();

            eventually(
                    "it has succeeded",
                    () -> mandate("jobs", "mill", "--json").out().get(0),
                    line -> line.contains("\"lastResult\":\"succeeded\"") && line.contains("\"givenUp\":1"));
        }
        assertThat(mandate("jobs", "mill", "--retry", "bill").err()).contains("has no unfinished slot");
        assertThat(mandate("jobs", "mill", "--retry", "bill").exitCode()).isEqualTo(ExitCode.NO);
        assertThat(mandate("jobs", "mill", "--dismiss", "bill").exitCode()).isEqualTo(ExitCode.NO);
        assertThat(mandate("jobs", "mill", "--slot", "2026-03-01T03:00:00Z").exitCode())
                .isEqualTo(ExitCode.USAGE);
    }

    @Test
    void aSecondRequestContinuesTheFirstUntilThatIsDismissed() {
        try (LeaseStore connection = Stores.open("etcd://" + url.replace("http://", ""));
                Election shop = Election.on(connection).name("kiosk").join()) {
            shop.schedule(Schedule.fixedRate(Duration.ofDays(3_000)))
                    .name("bill")
                    .partitions(2)
                    .start((term, slot) -> {});
            eventually(
                    "it is listed",
                    () -> mandate("jobs", "kiosk", "--partitions", "bill").out().size() == 3);
        }
        assertThat(kiosk("--run", "bill")).contains("added an extra slot");
        assertThat(kiosk("--run", "bill", "--json")).contains("\"request\":\"continued\"");
        assertThat(kiosk("--run", "bill~0of2")).contains("added none");
        assertThat(kiosk("--dismiss-all", "bill")).contains("pause");
        assertThat(kiosk("--resume", "bill", "--catch-up")).contains("not paused");
        assertThat(kiosk("--resume", "bill", "--catch-up", "--skip")).contains("without --catch-up");
        assertThat(kiosk("--catch-up")).contains("add --resume JOB");

        kiosk("--pause", "bill~0of2");
        assertThat(kiosk()).contains(",partly_paused");
        kiosk("--pause", "bill");
        assertThat(kiosk("--dismiss-all", "bill", "--json"))
                .contains("\"state\":\"paused\"")
                .doesNotContain("openRequest");
        assertThat(kiosk("--dismiss", "bill")).contains("neither an unfinished slot nor lost pieces");
    }

    /** Returns all that {@code mandate jobs kiosk} prints. */
    private static String kiosk(String... options) {
        Outcome outcome = mandate(
                "jobs", Stream.concat(Stream.of("kiosk"), Stream.of(options)).toArray(String[]::new));
        return outcome.out() + outcome.err();
    }

    @Test
    void aLockIsHeldByOneAndTheOtherIsToldSo() throws Exception {
        assertThat(mandate("lock", "backup", "--wait", "0s", "--", "sh", "-c", "exit 3")
                        .exitCode())
                .isEqualTo(3);
        try (Leadership held = lead("backup", "ada")) {
            assertThat(held.term().token()).isPositive();
            Outcome refused = mandate("lock", "backup", "--wait", "0s", "--", "true");
            assertThat(refused.exitCode()).isEqualTo(ExitCode.NO);
            assertThat(refused.err()).contains("held by another process");
            assertThat(mandate("lock", "backup", "--wait", "200ms", "--", "true")
                            .exitCode())
                    .isEqualTo(ExitCode.NO);
        }
        assertThat(mandate("lock", "backup", "--", "true").exitCode()).isZero();
    }

    @Test
    void whatCannotBeIsRefusedInOneLine() {
        Outcome shortTtl = mandate("run", "--election", "x", "--ttl", "50ms", "--", "true");
        assertThat(shortTtl.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(shortTtl.err()).contains("100").doesNotContain("\tat ");
        assertThat(mandate("run", "--election", "x", "--restart", "maybe", "--", "true")
                        .err())
                .contains("on-failure");
        assertThat(mandate("run", "--election", "x", "--", "/no/such/command").exitCode())
                .isNotZero();
        assertThat(mandate("run", "--election", "/x", "--", "true").err()).contains("slash");
    }

    @Test
    void theCommandGetsItsArgumentsAsTheyAre() throws Exception {
        Path words = Files.writeString(directory.resolve("body.json"), "several words");
        Path seen = directory.resolve("arguments");
        List<String> given = List.of("@" + words, "@@" + words, "", "--", "--once", "-h", "$HOME", "a  b", "*");
        List<String> arguments = new ArrayList<>(
                List.of("--election", "arguments", "--", "sh", "-c", "printf '<%s>' \"$@\" >\"$0\"", seen.toString()));
        arguments.addAll(given);
        assertThat(mandate("run", arguments.toArray(String[]::new)).exitCode()).isZero();
        String expected = given.stream().map(argument -> "<" + argument + ">").collect(Collectors.joining());
        assertThat(seen).hasContent(expected);
        arguments.subList(0, 2).clear();
        arguments.add(0, "arguments");
        assertThat(mandate("lock", arguments.toArray(String[]::new)).exitCode()).isZero();
        assertThat(seen).hasContent(expected);
    }
}
