package io.mandate.store.jdbc;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.store.StoreException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of requests if the pool or the database keeps them waiting. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RequestsTest {
    private static final int THREADS_FOR_KEYS = 3;
    private static final long FOR_EVER_MILLIS = 60_000;

    private final CountDownLatch poolWorks = new CountDownLatch(1);
    private final CountDownLatch aborted = new CountDownLatch(1);
    private final AtomicInteger taken = new AtomicInteger();
    private final AtomicInteger givenBack = new AtomicInteger();
    private final Set<String> hanging = ConcurrentHashMap.newKeySet();
    private final AtomicInteger hung = new AtomicInteger();
    private final CompletableFuture<Boolean> testEnds = new CompletableFuture<>();
    private final List<Requests> opened = new ArrayList<>();
    private Duration limit = Duration.ofMillis(FOR_EVER_MILLIS);

    private Requests requests(long timeoutMillis) {
        limit = Duration.ofMillis(timeoutMillis);
        Requests requests = new Requests(Connections.of(Fake.source(this::take)), "the store", timeoutMillis);
        opened.add(requests);
        return requests;
    }

    private Connection take() throws InterruptedException {
        poolWorks.await();
        hangIfTold("login");
        taken.incrementAndGet();
        return Fake.connection((self, method, arguments) -> switch (hangIfTold(method.getName())) {
            case "getAutoCommit" -> true;
            case "isReadOnly" -> false;
            case "getTransactionIsolation" -> Connection.TRANSACTION_READ_COMMITTED;
            case "close" -> givenBack.incrementAndGet();
            case "abort" -> {
                aborted.countDown();
                yield null;
            }
            case "createStatement" -> throw new SQLException("aborted");
            default -> throw new AssertionError(method.toString());
        });
    }

    private String hangIfTold(String call) {
        if (hanging.contains(call)) {
            hung.incrementAndGet();
            testEnds.join();
        }
        return call;
    }

    @AfterEach
    void everyThreadEndsAndEveryConnectionIsGivenBack() {
        testEnds.complete(true);
        poolWorks.countDown();
        opened.forEach(Requests::close);
        eventually(
                "the threads have ended",
                () -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().startsWith("mandate-jdbc")));
        assertThat(givenBack).hasValue(taken.get());
    }

    private static void assertFails(CompletableFuture<?> answer, String... message) {
        assertThatThrownBy(answer::join)
                .hasCauseInstanceOf(StoreException.class)
                .hasMessageContainingAll(message);
    }

    @Test
    void aConnectionThatComesTooLateServesALaterRequest() {
        Requests requests = requests(1_000);
        List<CompletableFuture<String>> early = new ArrayList<>();
        for (int i = 0; i < THREADS_FOR_KEYS; i++) {
            early.add(requests.ask(limit, connection -> "too late"));
        }
        early.forEach(answer -> assertFails(answer, "no connection to the store for 1000 ms", "pool"));

        CompletableFuture<String> later = requests.ask(Duration.ofMillis(FOR_EVER_MILLIS), connection -> "in time");
        poolWorks.countDown();

        assertThat(later.join()).isEqualTo("in time");
        assertThat(taken).hasValueLessThanOrEqualTo(THREADS_FOR_KEYS + 1);
    }

    @Test
    void aDatabaseThatNeverAnswersHoldsNoThreadForLong() {
        poolWorks.countDown();
        Requests requests = requests(2_000);
        List<CompletableFuture<String>> unanswered = new ArrayList<>();
        for (int i = 0; i < THREADS_FOR_KEYS; i++) {
            unanswered.add(requests.ask(limit, connection -> {
                try {
                    aborted.await();
                } catch (InterruptedException interrupted) {
                    throw new AssertionError(interrupted);
                }
                throw new SQLException("aborted");
            }));
        }
        unanswered.forEach(answer -> assertFails(answer, "the store has not answered within 2000 ms"));

        eventually("the connection is aborted", () -> aborted.getCount() == 0);
        eventually("a later request is answered", () -> answers(requests));
    }

    @ParameterizedTest
    @ValueSource(strings = {"login", "close"})
    @Tag("servers")
    void callsThatNeverReturnDoNotUseUpTheStore(String call) {
        poolWorks.countDown();
        Requests requests = requests(50);
        hanging.add(call);
        eventually("more threads hang than there are connections", () -> {
            answers(requests);
            return hung.get() > THREADS_FOR_KEYS + 1;
        });

        hanging.clear();

        eventually("a later request is answered", () -> answers(requests));
    }

    @Test
    @Tag("servers")
    void anAbortThatNeverReturnsHoldsUpNoOtherRequest() {
        poolWorks.countDown();
        Requests requests = requests(2_000);
        hanging.add("abort");
        for (int i = 0; i < THREADS_FOR_KEYS; i++) {
            requests.ask(limit, connection -> testEnds.join());
        }
        eventually("each abort hangs", () -> hung.get() == THREADS_FOR_KEYS);

        eventually("a later request is answered", () -> answers(requests));
    }

    @Test
    void aLeaseNeitherWaitsForSlowWritesOfKeysNorIsRefusedForThem() {
        poolWorks.countDown();
        Requests requests = requests(FOR_EVER_MILLIS);
        eventually(
                "the queue is full",
                () -> IntStream.range(0, 100)
                        .anyMatch(i -> requests.ask(limit, connection -> testEnds.join())
                                .isCompletedExceptionally()));

        assertThat(requests.askForLease(limit, connection -> "renewed").join()).isEqualTo("renewed");
    }

    /** Connections of the store's own, each of which takes a login. */
    private Requests besideScarcePool() {
        DriverConnections own =
                new DriverConnections(() -> Fake.connection((self, method, arguments) -> switch (method.getName()) {
                    case "getAutoCommit", "isValid" -> true;
                    case "isReadOnly", "isClosed" -> false;
                    case "getTransactionIsolation" -> Connection.TRANSACTION_READ_COMMITTED;
                    default -> null;
                }));
        Requests requests = new Requests(
                Fake.of(
                        Connections.class,
                        (self, method, arguments) ->
                                method.getName().equals("areScarce") ? true : method.invoke(own, arguments)),
                "the store",
                FOR_EVER_MILLIS);
        opened.add(requests);
        return requests;
    }

    @Test
    void whereConnectionsAreScarceKeysTakeTurnsOnOne() {
        Requests requests = besideScarcePool();

        List<CompletableFuture<Integer>> used = Stream.generate(() -> requests.ask(limit, System::identityHashCode))
                .limit(100)
                .toList();

        assertThat(used.stream().map(CompletableFuture::join).distinct()).hasSize(1);
    }

    @Test
    void whereConnectionsAreScarceALeaseStillDoesNotWaitForAStuckRequest() {
        Requests requests = besideScarcePool();
        CompletableFuture<Boolean> runs = new CompletableFuture<>();
        CompletableFuture<Boolean> stuck = requests.ask(limit, connection -> runs.complete(true) && testEnds.join());
        runs.join();

        assertThat(requests.askForLease(limit, connection -> "renewed").join()).isEqualTo("renewed");
        assertThat(stuck).isNotDone();
    }

    @Test
    void aLeaseGetsTheFirstConnectionAlsoIfOthersHaveAskedBefore() {
        Semaphore pool = new Semaphore(0);
        Requests requests = new Requests(
                Connections.of(Fake.source(() -> {
                    pool.acquire();
                    return take();
                })),
                "the store",
                FOR_EVER_MILLIS);
        opened.add(requests);
        poolWorks.countDown();
        CompletableFuture<String> key = requests.ask(limit, connection -> "key");
        CompletableFuture<String> lease = requests.askForLease(limit, connection -> "lease");

        pool.release();

        assertThat(CompletableFuture.anyOf(key, lease).join()).isEqualTo("lease");
        pool.release(THREADS_FOR_KEYS);
    }

    @Test
    void aRequestDoesNotWaitForALoginOnceAConnectionIsFree() {
        poolWorks.countDown();
        Requests requests = requests(10 * FOR_EVER_MILLIS);
        CompletableFuture<Boolean> firstEnds = new CompletableFuture<>();
        CompletableFuture<Boolean> firstRuns = new CompletableFuture<>();
        requests.ask(limit, connection -> firstRuns.complete(true) && firstEnds.join());
        firstRuns.join(); // until then, a lease would get the connection that was taken for it
        hanging.add("login");
        CompletableFuture<String> lease = requests.askForLease(limit, connection -> "renewed");
        eventually("a login hangs", () -> hung.get() == 1);
        hanging.clear();

        firstEnds.complete(true);

        eventually("the lease is renewed", lease::isDone);
    }

    @Test
    void overdueRequestsAreNotSentAndTakeNoRoom() {
        Requests requests = requests(500);
        AtomicInteger sent = new AtomicInteger();
        Stream.generate(() -> requests.ask(limit, connection -> sent.incrementAndGet()))
                .limit(1_000)
                .toList()
                .forEach(answer -> assertFails(answer, "no connection"));

        assertFails(requests.ask(limit, connection -> sent.incrementAndGet()), "no connection");
        poolWorks.countDown();
        eventually("a later request is answered", () -> answers(requests));
        assertThat(sent).hasValue(0);
    }

    @Test
    void aPoolIsMadeToDropAConnectionThatIsReadOnlyAndNoOther() {
        poolWorks.countDown();
        Requests requests = requests(FOR_EVER_MILLIS);
        assertFails(requests.ask(limit, failing("57014")), "failed");
        eventually("it is given back", () -> givenBack.get() == 1);
        assertThat(aborted.getCount()).isOne();

        assertFails(requests.ask(limit, failing("25006")), "failed");

        eventually("it is aborted", () -> aborted.getCount() == 0);
    }

    private static Requests.Request<String> failing(String state) {
        return connection -> {
            throw new SQLException("failed", state);
        };
    }

    private boolean answers(Requests requests) {
        try {
            return requests.ask(limit, connection -> true).join();
        } catch (CompletionException overdue) {
            return false;
        }
    }

    @Test
    void requestsBeyondTheLimitAreRefusedAtOnce() {
        Requests requests = requests(FOR_EVER_MILLIS);
        for (int i = 0; i < 1_000; i++) {
            requests.ask(limit, connection -> "waits");
        }

        assertFails(requests.ask(limit, connection -> "one too many"), "1000 requests to the store wait");
    }

    @Test
    void closingFailsWhatIsUnderWayAndWhatComesLater() {
        Requests requests = requests(FOR_EVER_MILLIS);
        CompletableFuture<String> underWay = requests.ask(limit, connection -> "never");

        requests.close();

        assertFails(underWay, "closed here");
        assertFails(requests.ask(limit, connection -> "never"), "closed here");
    }
}
