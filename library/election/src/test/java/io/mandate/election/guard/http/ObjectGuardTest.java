package io.mandate.election.guard.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.TermEndedException;
import io.mandate.election.guard.FixedTerm;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.GuardedWrite;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.guard.WrongElectionException;
import io.mandate.election.internal.TermAccess;
import io.mandate.fixtures.http.ObjectServer;
import java.io.ByteArrayInputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ObjectGuardTest {
    private static final Content A = Content.utf8("a");
    private static final Content B = Content.utf8("b").as("application/json");

    private final HttpClient client = HttpClient.newHttpClient();
    private final Term term = FixedTerm.of(5);
    private ObjectServer server;
    private ObjectGuard guard;
    private URI uri;

    @BeforeEach
    void start() throws Exception {
        server = new ObjectServer();
        uri = server.uri("bucket/ledger");
        guard = ObjectGuard.on(client).build(uri);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void aGuardKeepsItsSettingsWhenItsBuilderDescribesAnother() throws Exception {
        ObjectGuardBuilder builder = ObjectGuard.on(client).contentBytesMax(2);
        ObjectGuard small = builder.build(uri);
        ObjectGuard large =
                builder.contentBytesMax(100).metadataPrefix("x-other-").build(server.uri("bucket/large"));
        Content longer = Content.utf8("abc");

        assertThatIllegalArgumentException().isThrownBy(() -> small.write(term, Expected.absent(), longer));
        large.write(term, Expected.absent(), longer);
        small.write(term, Expected.absent(), A);
        assertThat(guard.read().orElseThrow().token()).isEqualTo(5);
    }

    private ObjectGuard at(String path) {
        return ObjectGuard.on(client).build(server.uri(path));
    }

    /** Adds one to the number that the object holds. */
    static ObjectDraft plusOne(ObjectDraft draft) {
        int present =
                draft.present().isEmpty() ? 0 : Integer.parseInt(draft.content().utf8());
        return draft.write(Content.utf8("" + (present + 1)));
    }

    @Test
    void anotherTermWithTheSameTokenIsRefusedAlsoWithinTheWorkOfTheFirst() {
        Term first = FixedTerm.ofCounter(1, 5, 1);
        guard.update(first, ObjectGuardTest::plusOne);
        guard.update(first, draft -> {
            assertThatThrownBy(() -> guard.fence(FixedTerm.ofCounter(1, 5, 2))).isInstanceOf(StaleTokenException.class);
            return plusOne(draft);
        });
        assertThatThrownBy(() -> guard.fence(FixedTerm.ofCounter(2, 6, 1))).isInstanceOf(StaleTokenException.class);
        assertThat(guard.read().orElseThrow().content().utf8()).isEqualTo("2");
    }

    @Test
    void aMoveKeepsTheOperationsAndShutsOutTheFormerElection() {
        Term old = FixedTerm.ofCounter(1, 5, 1);
        guard.once(old, "invoice", draft -> "first");
        Term moved = FixedTerm.moved("accounts");
        assertThat(guard.once(moved, "invoice", draft -> "second")).isEqualTo("first");
        guard.fence(moved);
        assertThatThrownBy(() -> guard.fence(old)).isInstanceOf(WrongElectionException.class);
    }

    @Test
    void whatWasWrittenIsReadWithItsTypeAndToken() throws Exception {
        assertThat(guard.read()).isEmpty();

        GuardedWrite<StoredObject> written = guard.write(term, Expected.absent(), B);

        StoredObject read = guard.read().orElseThrow();
        assertThat(read.content()).isEqualTo(B);
        assertThat(read.token()).isEqualTo(5);
        assertThat(written).isEqualTo(new GuardedWrite.Written<>(read));
    }

    @Test
    void aWriteUponAnotherVersionThanExpectedChangesNothing() throws Exception {
        guard.write(term, Expected.absent(), A);
        StoredObject first = guard.read().orElseThrow();
        guard.write(term, Expected.etag(first.etag()), B);
        StoredObject second = guard.read().orElseThrow();

        assertThat(guard.write(term, Expected.etag(first.etag()), A)).isEqualTo(new GuardedWrite.Conflict<>(second));
        assertThat(guard.write(term, Expected.absent(), A)).isEqualTo(new GuardedWrite.Conflict<>(second));
        assertThat(at("none").write(term, Expected.etag(first.etag()), A)).isEqualTo(new GuardedWrite.Conflict<>(null));
        assertThat(guard.read()).contains(second);
    }

    @Test
    void aSmallerTokenIsRefusedAfterALargerOneWhateverItExpects() throws Exception {
        guard.write(FixedTerm.of(6), Expected.absent(), A);
        String etag = guard.read().orElseThrow().etag();

        assertThatThrownBy(() -> guard.write(term, Expected.etag(etag), B))
                .isInstanceOf(StaleTokenException.class)
                .hasMessageContaining("token 5")
                .hasMessageContaining(uri.toString());
        assertThat(term.ended()).isCompletedWithValue(TermEnd.SUPERSEDED);
        assertThat(guard.read().orElseThrow().content()).isEqualTo(A);
    }

    @Test
    void aTermThatIsOverSendsNothing() {
        TermAccess.superseded(term);

        assertThatThrownBy(() -> guard.write(term, Expected.absent(), A)).isInstanceOf(TermEndedException.class);
        assertThat(server.puts).hasValue(0);
    }

    @Test
    void aTermThatEndsWhileTheNewContentIsMadeSendsNothing() {
        assertThatThrownBy(() -> guard.update(term, draft -> {
                    TermAccess.superseded(term);
                    return draft.write(A);
                }))
                .isInstanceOf(TermEndedException.class);
        assertThat(server.puts).hasValue(0);
    }

    @Test
    void anObjectThatNoGuardWroteIsTakenOverByAnyToken() throws Exception {
        server.plant("bucket/ledger", "41", Map.of());

        guard.update(term, ObjectGuardTest::plusOne);

        assertThat(guard.read().orElseThrow().content().utf8()).isEqualTo("42");
        assertThat(server.header("bucket/ledger", "x-amz-meta-mandate-token")).isEqualTo("5");
    }

    @Test
    void whatIsStoredIsPlainGzipWhereETagsAreOfContent() throws Exception {
        guard.write(term, Expected.absent(), A);

        assertThat(server.header("bucket/ledger", "Content-Encoding")).isEqualTo("gzip");
        byte[] unpacked = new GZIPInputStream(new ByteArrayInputStream(server.bytes("bucket/ledger"))).readAllBytes();
        assertThat(unpacked).isEqualTo("a".getBytes(UTF_8));
    }

    @Test
    void whatIsStoredIsTheContentWhereEachWriteHasItsETag() throws Exception {
        server.tags = ObjectServer.Tags.COUNTER;
        ObjectGuard plain = ObjectGuard.on(client)
                .etags(ETags.OF_WRITE)
                .metadataPrefix("X-Mandate-")
                .build(uri);

        plain.write(term, Expected.absent(), A);

        assertThat(server.bytes("bucket/ledger")).isEqualTo("a".getBytes(UTF_8));
        assertThat(server.header("bucket/ledger", "X-Mandate-Token")).isEqualTo("5");
    }

    @Test
    void anETagThatIsAHashOfTheContentIsRefusedWhereEachWriteShouldHaveItsOwn() {
        server.plant("bucket/ledger", "a", Map.of());
        ObjectGuard plain = ObjectGuard.on(client).etags(ETags.OF_WRITE).build(uri);

        assertThatThrownBy(() -> plain.update(term, draft -> draft.write(B)))
                .isInstanceOf(UnsafeServerException.class)
                .hasMessageContaining("ETags.OF_CONTENT");
        assertThat(server.puts).hasValue(0);
    }

    @ParameterizedTest
    @EnumSource(
            value = ObjectServer.Tags.class,
            names = {"WEAK", "UNQUOTED", "NONE"})
    void anObjectWithoutAStrongETagIsRefused(ObjectServer.Tags tags) {
        server.tags = tags;
        server.plant("bucket/ledger", "a", Map.of());

        assertThatThrownBy(() -> guard.update(term, draft -> draft.write(B)))
                .isInstanceOf(UnsafeServerException.class)
                .hasMessageContaining("ETag");
        assertThat(server.puts).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"W/\"1\"", "*", "1", "\"1\", \"2\"", ""})
    void whatIsNoStrongETagCannotBeExpected(String etag) {
        assertThatIllegalArgumentException().isThrownBy(() -> Expected.etag(etag));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1", "x", "9223372036854775808", ""})
    void aTokenThatIsNoneIsRefusedRatherThanTakenForZero(String token) {
        server.plant("bucket/ledger", "a", Map.of("x-amz-meta-mandate-token", token));

        assertThatThrownBy(() -> guard.update(term, draft -> draft.write(B)))
                .isInstanceOf(GuardException.class)
                .hasMessageContaining("x-amz-meta-mandate-token");
    }

    @Test
    void contentBeyondTheBoundIsNeitherWrittenNorRead() throws Exception {
        ObjectGuard small = ObjectGuard.on(client).contentBytesMax(10).build(uri);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> small.write(term, Expected.absent(), Content.of(new byte[11])))
                .withMessageContaining("11 bytes")
                .withMessageContaining("contentBytesMax");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> small.update(term, draft -> draft.write(Content.of(new byte[11]))));
        assertThat(server.puts).hasValue(0);

        small.write(term, Expected.absent(), Content.of(new byte[10]));
        assertThat(small.read().orElseThrow().content().size()).isEqualTo(10);
        // A million zeros are a thousand bytes of gzip.
        guard.update(term, draft -> draft.write(Content.of(new byte[1_000_000])));
        assertThatThrownBy(() -> small.read()).hasMessageContaining("contentBytesMax");
        server.plant("bucket/ledger", "x".repeat(1_000_000), Map.of());
        assertThatThrownBy(() -> small.read()).hasMessageContaining("contentBytesMax");
    }

    @Test
    void settingsOutOfBoundsAreRefusedWithTheBound() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ObjectGuard.on(client).contentBytesMax(0).build(uri))
                .withMessageContaining("268435456");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ObjectGuard.on(client).metadataPrefix("a b").build(uri))
                .withMessageContaining("a b");
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        ObjectGuard.on(client).requestTimeout(Duration.ZERO).build(uri))
                .withMessageContaining("request timeout");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ObjectGuard.on(client)
                        .operationTimeout(Duration.ofDays(1))
                        .build(uri))
                .withMessageContaining("operation timeout");
    }

    @Test
    void everyRequestIsSignedAlsoOneThatIsRepeated() throws Exception {
        ObjectGuard signing = ObjectGuard.on(client)
                .signer((request, body) -> request.setHeader(
                        "Authorization",
                        request.copy().build().method() + (body.hasRemaining() && body.isReadOnly() ? " body" : "")))
                .build(uri);
        server.faults.add(ObjectServer.DROP);

        signing.write(term, Expected.absent(), A);

        assertThat(server.authorizations).containsExactlyInAnyOrderEntriesOf(Map.of("GET", 1, "PUT body", 2));
    }

    @Test
    void aRefusalOfTheServerNamesStatusAndObjectButNotTheQuery() {
        server.getStatus = 403;

        assertThatThrownBy(() -> at("bucket/ledger?X-Amz-Signature=secret").read())
                .isInstanceOf(GuardException.class)
                .hasMessageContaining("403")
                .hasMessageContaining(uri.toString())
                .hasMessageNotContaining("secret");
    }

    @Test
    void anAnswerThatStopsInItsMiddleIsGivenUpAfterTheTimeout() {
        server.plant("bucket/ledger", "ab", Map.of());
        server.stallsBodies = new CountDownLatch(1);
        ObjectGuard hasty = ObjectGuard.on(client)
                .requestTimeout(Duration.ofMillis(50))
                .operationTimeout(Duration.ofMillis(200))
                .build(uri);

        assertThatThrownBy(() -> hasty.read()).isInstanceOf(GuardException.class);
    }

    @Test
    void theSameWithoutWaiting() throws Exception {
        String one = guard.updateAsync(term, draft -> plusOne(draft).content().utf8())
                .get(10, TimeUnit.SECONDS);
        assertThat(one).isEqualTo("1");
        Expected written = Expected.etag(guard.read().orElseThrow().etag());
        guard.writeAsync(term, written, B).get(10, TimeUnit.SECONDS);

        assertThat(guard.readAsync().get(10, TimeUnit.SECONDS).orElseThrow().content())
                .isEqualTo(B);
        assertThatThrownBy(() -> guard.updateAsync(FixedTerm.of(4), draft -> draft.write(A))
                        .get(10, TimeUnit.SECONDS))
                .hasCauseInstanceOf(StaleTokenException.class);
    }

    @Test
    void aTermOfAnotherElectionIsRefused() {
        guard.write(FixedTerm.of("größe / 1", 5), Expected.absent(), A);

        assertThatThrownBy(() -> guard.update(FixedTerm.of(6), draft -> draft.write(B)))
                .isInstanceOf(WrongElectionException.class)
                .hasMessageContaining("guarded by election 'größe / 1', not by 'billing'");
    }

    @Test
    void aWriteWithinTheWorkOfAnotherOneIsRefusedAtOnce() {
        List<Runnable> nested = List.of(
                () -> guard.update(term, ObjectGuardTest::plusOne),
                () -> at("bucket/ledger").once(term, "invoice-7", draft -> ""),
                () -> guard.write(term, Expected.absent(), A),
                () -> guard.writeAsync(term, Expected.absent(), A),
                () -> guard.updateAsync(term, ObjectGuardTest::plusOne));
        for (Runnable write : nested) {
            GuardedWork<ObjectDraft, String> work = draft -> {
                write.run();
                return "";
            };
            assertThatThrownBy(() -> guard.update(term, work))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining(uri + " began within the work of another one");
            assertThatThrownBy(() -> guard.once(term, "invoice-8", work)).isInstanceOf(IllegalStateException.class);
            assertThatThrownBy(() -> guard.updateAsync(term, work).get(10, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(IllegalStateException.class);
        }
        assertThat(server.puts).hasValue(0);
    }

    @Test
    void textWithHalfASurrogatePairIsRefusedRatherThanChanged() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Content.utf8("x\ud800"))
                .withMessageContaining("surrogate");
    }

    private String once(String operationId) {
        return guard.once(term, operationId, draft -> plusOne(draft).content().utf8());
    }

    @Test
    void operationsAreKeptThroughOtherWritesAndOtherReadersSkipThem() throws Exception {
        assertThat(once("größe")).isEqualTo("1");
        guard.update(term, ObjectGuardTest::plusOne);
        guard.write(term, Expected.etag(guard.read().orElseThrow().etag()), Content.utf8("7"));
        guard.fence(FixedTerm.of(6));

        assertThat(guard.once(FixedTerm.of(6), "größe", draft -> "again")).isEqualTo("1");
        byte[] unpacked = new GZIPInputStream(new ByteArrayInputStream(server.bytes("bucket/ledger"))).readAllBytes();
        assertThat(unpacked).isEqualTo("7".getBytes(UTF_8));
    }

    @Test
    void anObjectWhoseGzipWasUnpackedOnTheWayIsRefusedRatherThanItsOperationsForgotten() {
        once("invoice-7");
        Map<String, String> metadata = new HashMap<>();
        for (String header : List.of("token", "election", "writes", "operations")) {
            String name = "x-amz-meta-mandate-" + header;
            metadata.put(name, server.header("bucket/ledger", name));
        }
        server.plant("bucket/ledger", "1", metadata);

        assertThatThrownBy(() -> once("invoice-7"))
                .isInstanceOf(UnsafeServerException.class)
                .hasMessageContaining("store and return gzip as it is");
    }

    @Test
    void aGuardThatStoresContentAsItIsDoesNoOperationsAndForgetsNone() {
        server.tags = ObjectServer.Tags.COUNTER;
        ObjectGuard plain = ObjectGuard.on(client).etags(ETags.OF_WRITE).build(uri);
        assertThatThrownBy(() -> plain.once(term, "invoice-7", draft -> ""))
                .isInstanceOf(UnsupportedOperationException.class)
                .hasMessageContaining("ETags.OF_CONTENT");
        once("invoice-7");

        assertThatThrownBy(() -> plain.update(term, ObjectGuardTest::plusOne))
                .isInstanceOf(GuardException.class)
                .hasMessageContaining("would forget them");
        assertThat(once("invoice-7")).isEqualTo("1");
    }

    @Test
    void theLatestOperationsForWhichThereIsRoomAreKept() throws Exception {
        String longest = "r".repeat(Guard.RESULT_BYTES_MAX);
        DoneOperations many = DoneOperations.NONE;
        DoneOperations large = DoneOperations.NONE;
        for (int i = 1; i <= 300; i++) {
            many = many.with("operation-" + i, "");
            large = large.with("operation-" + i, longest);
        }
        assertThat(many.all()).hasSize(DoneOperations.COUNT_MAX);
        assertThat(large.all()).hasSize(15);
        assertThat(large.result("operation-286")).contains(longest);
        assertThat(large.result("operation-285")).isEmpty();
        assertThat(DoneOperations.decode(large.encoded())).isEqualTo(large);
    }
}
