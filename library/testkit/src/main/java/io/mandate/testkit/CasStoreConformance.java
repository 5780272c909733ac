package io.mandate.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.store.StoreException;
import io.mandate.election.store.Watch;
import io.mandate.election.store.records.CasStore;
import io.mandate.election.store.records.CasStore.VersionedRecord;
import io.mandate.testkit.internal.LossyProxy;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The conformance suite for implementations of {@link CasStore}. To test an adapter, extend this class and implement
 * {@link #connect()}. Also extend {@link StoreConformance}, to test
 * {@link io.mandate.election.store.records.EmulatedLeases} on top of the adapter.
 *
 * <p>The store may be shared with other users. The suite writes a few hundred records with random names under
 * {@code test/}, and leaves them behind, because records cannot be deleted.
 *
 * @apiNote For integrations.
 */
@Timeout(180)
public abstract class CasStoreConformance implements ConformanceSuite {
    private static final int WRITERS = 16;
    private static final int ROUNDS = 50;
    private static final int BURST = 64;
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);
    private static final int WRITES_WITH_LOSSES = 200;
    private static final double LOST_ANSWERS = 0.1;

    private final List<CasStore> connections = new ArrayList<>();

    /** A connection to the store under test, which is opened before each test. */
    @SuppressWarnings("NullAway.Init") // JUnit calls connectTwice() first.
    private CasStore store;

    @SuppressWarnings("NullAway.Init") // As above.
    private CasStore other;

    /**
     * Opens a new connection to the store under test. All connections must reach the same store. The suite closes them.
     */
    protected abstract CasStore connect() throws Exception;

    /**
     * Returns the address of the server, in front of which the suite puts a proxy with network faults. By default
     * returns null, which skips those tests. If you override this method, also override
     * {@link #connect(InetSocketAddress)}.
     */
    protected @Nullable InetSocketAddress server() {
        return null;
    }

    /** Opens a connection like {@link #connect()}, but to the given address of a proxy. */
    protected CasStore connect(InetSocketAddress address) throws Exception {
        throw new UnsupportedOperationException("a test that overrides server() must override this method too");
    }

    /**
     * Opens a connection like {@link #connect(InetSocketAddress)}, with the given request timeout. Unless you override
     * this method, the test of silently dropped connections is skipped.
     */
    protected CasStore connect(InetSocketAddress address, Duration timeout) throws Exception {
        return Assumptions.abort("override connect(InetSocketAddress, Duration) to test silent connections");
    }

    /** Returns how long the suite waits for a response before it fails; 30 s by default. */
    protected Duration patience() {
        return Duration.ofSeconds(30);
    }

    /**
     * Returns whether {@link CasStore#existing} must succeed; false by default. That method is optional, and the
     * account of a test may lack the permission to list. Whenever it succeeds, the suite checks its result.
     */
    protected boolean mustListExisting() {
        return false;
    }

    @BeforeEach
    void connectTwice() throws Exception {
        store = oneMore();
        other = oneMore();
    }

    @AfterEach
    void closeAll() {
        connections.forEach(CasStore::close);
    }

    private CasStore oneMore() throws Exception {
        CasStore connection = connect();
        connections.add(connection);
        return connection;
    }

    private static String freshName() {
        return "test/" + ThreadLocalRandom.current().nextLong(1_000_000_000_000_000L);
    }

    private <A> A get(CompletionStage<A> answer) {
        try {
            return answer.toCompletableFuture().get(patience().toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException failed) {
            throw new AssertionError("the store failed: " + failed.getCause(), failed.getCause());
        } catch (TimeoutException late) {
            throw new AssertionError("the store neither answered nor failed within " + patience(), late);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", interrupted);
        }
    }

    private String written(CompletionStage<Optional<String>> write) {
        return get(write).orElseThrow(() -> new AssertionError("the write was refused"));
    }

    private String create(String name, String content) {
        return written(store.compareAndSet(name, get(store.read(name)).version(), content, "a test"));
    }

    @Test
    void theGuaranteesDoNotChange() {
        assertThat(store.guarantees()).isEqualTo(store.guarantees());
        assertThat(store.guarantees().store()).isNotBlank();
    }

    @Test
    void aRecordThatWasNeverWrittenIsAbsent() {
        VersionedRecord found = get(store.read(freshName()));

        assertThat(found.isAbsent()).isTrue();
        assertThat(found.content()).isEmpty();
    }

    @Test
    void aWriteIsReadOnEveryConnection() {
        String name = freshName();
        String content = "Grüße, 世界 \"'\\ \n\t 🙂 <&> %s ${x}";
        String version = create(name, content);

        VersionedRecord found = get(other.read(name));
        assertThat(found.content()).isEqualTo(content);
        assertThat(found.version()).isEqualTo(version);
        assertThat(found.isAbsent()).isFalse();
    }

    @Test
    void readsAfterAnAcknowledgedWriteSeeIt() {
        String name = freshName();
        String version = create(name, "first");
        assertListedIfTheStoreLists(name);
        for (int i = 0; i < ROUNDS; i++) {
            version = written(store.compareAndSet(name, version, "content " + i, "a test"));
            assertThat(get(other.read(name)))
                    .extracting(VersionedRecord::content)
                    .isEqualTo("content " + i);
        }
    }

    /** A move skips the records that a listing omits. A failed listing is harmless, since the move then reads all. */
    private void assertListedIfTheStoreLists(String name) {
        if (mustListExisting() || get(store.existing("unused/").handle((names, failure) -> failure == null))) {
            create(name.replace("test/", "tests/"), "of another kind");
            assertThat(get(other.existing("test/"))).contains(name).allMatch(found -> found.matches("test/\\d+"));
            assertThat(get(other.existing("unused/"))).isEmpty();
        }
    }

    @Test
    void aRecordIsNotCreatedTwice() {
        String name = freshName();
        String absent = get(store.read(name)).version();
        written(store.compareAndSet(name, absent, "first", "a test"));

        assertThat(get(other.compareAndSet(name, absent, "second", "a test"))).isEmpty();
        assertThat(get(store.read(name)).content()).isEqualTo("first");
    }

    @Test
    void aWriteAtAnOldVersionIsRefused() {
        String name = freshName();
        String old = create(name, "first");
        String present = written(other.compareAndSet(name, old, "second", "a test"));

        assertThat(get(store.compareAndSet(name, old, "mine", "a test"))).isEmpty();
        assertThat(get(store.read(name)).content()).isEqualTo("second");
        assertThat(get(store.compareAndSet(name, present, "third", "a test"))).isPresent();
    }

    @Test
    void versionsNeverRepeat() {
        String name = freshName();
        String version = create(name, "content 0");
        Set<String> versions = new HashSet<>(Set.of(version));
        for (int i = 1; i <= ROUNDS; i++) {
            version = written(store.compareAndSet(name, version, "content " + i, "a test"));
            versions.add(version);
        }

        assertThat(versions).hasSize(ROUNDS + 1);
    }

    @Test
    void aRecordOfTheMaximumLengthIsAccepted() {
        String name = freshName();
        int bytes = store.guarantees().recordBytesMax();
        String content = "ü".repeat(bytes / 2) + "x".repeat(bytes % 2);
        create(name, content);

        assertThat(get(other.read(name)).content()).isEqualTo(content);
    }

    @Test
    void aSummaryOfTheMaximumLengthIsAccepted() {
        String name = freshName();
        String summary = "é".repeat(CasStore.SUMMARY_CHARS_MAX);

        assertThat(get(store.compareAndSet(name, get(store.read(name)).version(), "content", summary)))
                .isPresent();
        assertThat(get(other.read(name)).content()).isEqualTo("content");
    }

    @Test
    void readsOfSeveralRecordsAreAnsweredInOrder() {
        String one = freshName();
        String two = freshName();
        create(one, "content of one");
        create(two, "content of two");
        List<String> names = new ArrayList<>(List.of(two, freshName(), one));
        while (names.size() < store.guarantees().readAllMax()) {
            names.add(freshName());
        }

        List<VersionedRecord> found = get(other.readAll(names));

        assertThat(found).hasSameSizeAs(names);
        assertThat(found.subList(0, 3))
                .extracting(VersionedRecord::content)
                .containsExactly("content of two", "", "content of one");
        assertThat(found.subList(3, found.size())).allMatch(VersionedRecord::isAbsent);
        assertThat(found.get(0)).isEqualTo(get(store.read(two)));
    }

    /**
     * Checks that creating a record is atomic. It uses many writers, because some stores test the condition and write
     * in two steps, which seldom shows with few writers.
     */
    @Test
    void oneOfSixteenConcurrentCreatorsSucceeds() throws Exception {
        List<CasStore> writers = writers();
        for (int round = 0; round < ROUNDS; round++) {
            String name = freshName();
            assertOneSucceeds(writers, name, get(store.read(name)).version());
        }
    }

    @Test
    void oneOfSixteenConcurrentWritersSucceeds() throws Exception {
        List<CasStore> writers = writers();
        String name = freshName();
        String version = create(name, "first");
        for (int round = 0; round < ROUNDS; round++) {
            version = assertOneSucceeds(writers, name, version);
        }
    }

    private List<CasStore> writers() throws Exception {
        List<CasStore> writers = new ArrayList<>();
        for (int i = 0; i < WRITERS; i++) {
            writers.add(oneMore());
        }
        return writers;
    }

    private String assertOneSucceeds(List<CasStore> writers, String name, String version) {
        List<CompletableFuture<Optional<String>>> writes = new ArrayList<>();
        for (int i = 0; i < writers.size(); i++) {
            writes.add(writers.get(i)
                    .compareAndSet(name, version, "writer " + i + " after " + version, "a test")
                    .toCompletableFuture());
        }
        List<Integer> accepted = new ArrayList<>();
        for (int i = 0; i < writes.size(); i++) {
            if (get(writes.get(i)).isPresent()) {
                accepted.add(i);
            }
        }

        assertThat(accepted)
                .as("writers of %s that were accepted at one version", name)
                .hasSize(1);
        VersionedRecord found = get(store.read(name));
        assertThat(found.content()).startsWith("writer " + accepted.get(0) + " ");
        assertThat(get(writes.get(accepted.get(0)))).contains(found.version());
        return found.version();
    }

    /**
     * Checks that a lost response is reported as a failure. If a driver retries the write by itself, the retry is
     * refused because the first attempt took effect. Nobody else writes here, so every refusal is wrong: a candidate
     * would believe that it has no key, and leave one behind.
     */
    @Test
    void aLostAnswerIsAFailureAndNeverARefusal() throws Exception {
        InetSocketAddress server = server();
        Assumptions.assumeTrue(server != null, "this store is not reached over the network");
        String name = freshName();
        int lost = 0;
        try (LossyProxy proxy = new LossyProxy(Objects.requireNonNull(server), LOST_ANSWERS);
                CasStore unsure = connect(proxy.address())) {
            for (int i = 0; i < WRITES_WITH_LOSSES; i++) {
                String version = overtake(name, "before " + i);
                try {
                    Optional<String> written = unsure.compareAndSet(name, version, "content " + i, "a test")
                            .toCompletableFuture()
                            .get(patience().toMillis(), TimeUnit.MILLISECONDS);
                    assertThat(written)
                            .as("write %d, which nobody else can have overtaken", i)
                            .isPresent();
                } catch (ExecutionException unknown) {
                    assertThat(unknown).hasCauseInstanceOf(StoreException.class);
                    lost++;
                }
            }
        }

        assertThat(lost).as("lost answers").isPositive();
    }

    /**
     * Checks that the adapter replaces connections that have died without a reset, as when a host loses power or a
     * firewall forgets them. Requests may fail meanwhile.
     */
    @Test
    void connectionsThatHaveGoneSilentAreReplaced() throws Exception {
        InetSocketAddress server = server();
        Assumptions.assumeTrue(server != null, "this store is not reached over the network");
        String name = freshName();
        try (LossyProxy proxy = new LossyProxy(Objects.requireNonNull(server), 0);
                CasStore relayed = connect(proxy.address(), SHORT_TIMEOUT)) {
            Eventually.eventually("a first answer", patience(), () -> answers(relayed, name, 1), all -> all);
            // Fill the adapter's pool by concurrent requests. Each silenced connection could then cost a timeout.
            answers(relayed, name, BURST);

            proxy.silenceConnections();

            Eventually.eventually(
                    "an answer after the silence", patience(), () -> answers(relayed, name, 1), all -> all);
        }
    }

    private boolean answers(CasStore from, String name, int reads) {
        List<CompletionStage<Boolean>> answered = new ArrayList<>();
        for (int i = 0; i < reads; i++) {
            answered.add(from.read(name).handle((found, failure) -> failure == null));
        }
        return answered.stream().filter(this::get).count() == reads;
    }

    /**
     * Writes the record until a write succeeds, and returns the new version. An earlier unanswered write that is still
     * in flight then expects an old version, and is refused.
     */
    private String overtake(String name, String content) {
        Optional<String> written = Optional.empty();
        while (written.isEmpty()) {
            written = get(store.compareAndSet(name, get(store.read(name)).version(), content, "a test"));
        }
        return written.get();
    }

    @Test
    void aWatchReportsItsBeginningAndChanges() {
        Assumptions.assumeTrue(store.guarantees().watches(), "this store has no watches");
        String name = freshName();
        AtomicInteger calls = new AtomicInteger();
        try (Watch watch = store.watch(name, calls::incrementAndGet)) {
            eventually("a notification at the start of the watch", calls, 0);
            int before = calls.get();
            String version =
                    written(other.compareAndSet(name, get(other.read(name)).version(), "first", "a test"));
            eventually("a notification of a new record", calls, before);
            int between = calls.get();
            written(other.compareAndSet(name, version, "second", "a test"));
            eventually("a notification of a changed record", calls, between);
            assertThat(watch).isNotNull();
        }
    }

    private void eventually(String what, AtomicInteger calls, int moreThan) {
        Eventually.eventually(what, patience(), calls::get, count -> count > moreThan);
    }

    /**
     * A failure must be reported through the returned stage, because callers on an event loop do not expect a request
     * method to throw.
     */
    @Test
    void requestsAfterClosingFailTheStage() {
        String name = freshName();
        store.close();
        store.close();

        for (CompletionStage<?> asked : List.of(
                store.read(name), store.readAll(List.of(name)), store.compareAndSet(name, "", "content", "a test"))) {
            assertThat(asked.toCompletableFuture())
                    .failsWithin(patience())
                    .withThrowableThat()
                    .havingRootCause()
                    .isInstanceOf(StoreException.class);
        }
        store.watch(name, () -> {}).close();
        assertThat(get(other.read(name)).isAbsent()).isTrue();
    }
}
