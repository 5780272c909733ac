package io.mandate.election.guard.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.mandate.election.Term;
import io.mandate.election.guard.FixedTerm;
import io.mandate.election.guard.GuardException;
import io.mandate.fixtures.http.ScriptedServer;
import io.mandate.fixtures.http.ScriptedServer.Request;
import java.io.IOException;
import java.net.http.HttpClient;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a write sends of the version that it replaces, for answers that no server of the tests gives. */
class KeptAttributesTest {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final String OWNER =
            "<Grant><Grantee><ID>me</ID></Grantee><Permission>FULL_CONTROL</Permission></Grant>";
    private static final byte[] GZIP = Stamp.pack("text".getBytes(UTF_8), "theirs", DoneOperations.NONE);

    private final Map<String, String> headers = new ConcurrentHashMap<>(Map.of("ETag", "\"1\""));

    /** By their queries. Other parts are forbidden. */
    private final Map<String, String> parts = new ConcurrentHashMap<>();

    private final Queue<Integer> failuresOfParts = new ConcurrentLinkedQueue<>();
    private volatile byte[] body = "text".getBytes(UTF_8);
    private volatile String refusal = "";

    @AutoClose
    private final ScriptedServer server = new ScriptedServer((request, exchange) -> {
        String query = exchange.getRequestURI().getQuery();
        if (request.method().equals("PUT")) {
            exchange.getResponseHeaders().set("ETag", "\"2\"");
            ScriptedServer.reply(exchange, refusal.isEmpty() ? 200 : 403, refusal);
        } else if (query != null) {
            Integer failure = failuresOfParts.poll();
            int status = parts.containsKey(query) ? 200 : 403;
            ScriptedServer.reply(exchange, failure == null ? status : failure, parts.getOrDefault(query, ""));
        } else {
            headers.forEach(exchange.getResponseHeaders()::set);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        }
    });

    private final Term term = FixedTerm.of(5);
    private final ObjectGuardBuilder builder = ObjectGuard.on(CLIENT);

    private ObjectGuard guard() {
        return builder.build(server.uri("bucket/ledger"));
    }

    private List<Request> puts() {
        return server.requests().stream()
                .filter(request -> request.method().equals("PUT"))
                .toList();
    }

    private Request lastPut() {
        return puts().getLast();
    }

    private Request fenced() {
        guard().fence(term);
        return lastPut();
    }

    private Request replaced(byte[] content) {
        guard().update(term, draft -> draft.write(Content.of(content)));
        return lastPut();
    }

    private void assertRefused(Runnable write, String... words) {
        int before = puts().size();
        assertThatExceptionOfType(GuardException.class)
                .isThrownBy(write::run)
                .withMessageContaining("nothing was written")
                .withMessageContainingAll(words);
        assertThat(puts()).hasSize(before);
    }

    private void onS3WithAcl(String grants) {
        headers.put("x-amz-request-id", "1");
        parts.put("tagging", "<Tagging><TagSet/></Tagging>");
        parts.put(
                "acl",
                "<AccessControlPolicy xmlns='http://s3.amazonaws.com/doc/2006-03-01/'><Owner><ID>me</ID></Owner>"
                        + "<AccessControlList>" + grants + "</AccessControlList></AccessControlPolicy>");
    }

    @ParameterizedTest
    @CsvSource({
        "Cache-Control,no-store,true",
        "x-goog-meta-schema,2,true",
        "x-goog-storage-class,NEARLINE,true",
        "x-ms-encryption-scope,books,true",
        "x-amz-server-side-encryption-bucket-key-enabled,true,true",
        "x-amz-website-redirect-location,/other,true",
        "x-amz-object-lock-retain-until-date,2999-01-01T00:00:00.000Z,true",
        "x-amz-object-lock-retain-until-date,2001-01-01T00:00:00.000Z,false",
        "x-amz-server-side-encryption-customer-algorithm,AES256,false",
        "x-amz-checksum-type,COMPOSITE,false",
        "x-amz-version-id,7,false",
        "Set-Cookie,a=b,false",
        "X-Owner,accounts,false"
    })
    void storedHeadersAreSentAgainAndThoseOfOneAnswerAreNot(String name, String value, boolean kept) {
        headers.put(name, value);

        assertThat(fenced().header(name)).isEqualTo(kept ? value : "");
        assertThat(server.requests()).hasSize(2);
    }

    @Test
    void furtherHeadersAreKeptIfTheyAreNamed() {
        headers.put("X-Owner", "accounts");
        builder.keepHeaders("X-OWNER");
        assertThat(fenced().header("X-Owner")).isEqualTo("accounts");

        builder.keepHeaders("Content-Length");
        assertThatIllegalArgumentException().isThrownBy(this::guard).withMessageContaining("content-length");
    }

    @Test
    void whatTheSignerSetsOrAddsReplacesTheWholeSetting() {
        onS3WithAcl(OWNER + "<Grant><Grantee><ID>you</ID></Grantee><Permission>READ</Permission></Grant>");
        parts.remove("tagging");
        headers.putAll(Map.of(
                "Cache-Control", "no-store",
                "x-amz-meta-schema", "2",
                "x-amz-tagging-count", "1",
                "x-amz-server-side-encryption", "aws:kms",
                "x-amz-server-side-encryption-aws-kms-key-id", "old"));
        builder.signer((request, signed) -> request.header("Cache-Control", "no-store")
                .setHeader("x-amz-server-side-encryption", "AES256")
                .header("x-amz-acl", "private")
                .header("x-amz-tagging", "a=b"));

        Request put = fenced();

        assertThat(put.headers().get("Cache-Control")).containsExactly("no-store");
        assertThat(put.header("x-amz-server-side-encryption")).isEqualTo("AES256");
        assertThat(put.header("x-amz-server-side-encryption-aws-kms-key-id")).isEmpty();
        assertThat(put.header("x-amz-grant-read")).isEmpty();
        assertThat(put.header("x-amz-meta-schema")).isEqualTo("2");
    }

    @ParameterizedTest
    @CsvSource({
        "x-amz-meta-author,Jörg,RFC 2047",
        "x-amz-missing-meta,1,rename or remove",
        "x-amz-storage-class,GLACIER,change the class",
        "x-amz-checksum-xxhash3,AAAA,SHA-256",
        "x-amz-tagging-count,1,s3:GetObjectTagging",
        "x-ms-tag-count,1,x-ms-tags"
    })
    void whatCannotBeKeptRefusesWritesButNotReads(String name, String value, String remedy) {
        headers.put(name, value);

        assertRefused(this::fenced, "would lose", remedy);
        assertThat(guard().read()).isPresent();
    }

    @Test
    void grantsAreKeptAndTheDefaultNeedsNoHeader() {
        onS3WithAcl(OWNER);
        assertThat(fenced().toString())
                .doesNotContainIgnoringCase("x-amz-grant")
                .doesNotContainIgnoringCase("x-amz-acl");

        onS3WithAcl(OWNER + "<Grant><Grantee><ID>you</ID></Grantee><Permission>READ_ACP</Permission></Grant>"
                + "<Grant><Grantee><URI>urn:group</URI></Grantee><Permission>READ_ACP</Permission></Grant>");
        failuresOfParts.addAll(List.of(503, 200, 503));
        Request put = fenced();
        assertThat(put.header("x-amz-grant-full-control")).isEqualTo("id=\"me\"");
        assertThat(put.header("x-amz-grant-read-acp")).isEqualTo("id=\"you\", uri=\"urn:group\"");
    }

    @Test
    void aGuardThatMayOnlyGetAndPutAsksOnceAndWrites() {
        headers.put("x-amz-request-id", "1");
        ObjectGuard guard = guard();
        guard.fence(term);
        guard.fence(term);

        assertThat(server.requests())
                .extracting(request -> request.method() + request.path().replace("/bucket/ledger", ""))
                .containsExactly("GET", "GET?tagging", "GET?acl", "PUT", "GET", "PUT");
    }

    @Test
    void anAclThatWasReadableIsNotDroppedWhenItIsForbiddenLater() {
        onS3WithAcl(OWNER);
        ObjectGuard guard = guard();
        guard.fence(term);
        parts.clear();

        assertRefused(() -> guard.fence(term), "s3:GetObjectAcl");
    }

    @Test
    void gzipOfOthersIsUnpackedForTheWorkAndPackedOnce() throws IOException {
        body = GZIP;
        headers.put("Content-Encoding", "GZIP,aws-chunked");
        assertThat(guard().read().orElseThrow().content().utf8()).isEqualTo("text");

        Request put = fenced();

        byte[] sent = new byte[put.content().remaining()];
        put.content().duplicate().get(sent);
        assertThat(Stamp.unpack(sent, 100).orElseThrow()).asString(UTF_8).isEqualTo("text");
        assertThat(put.header("Content-Encoding")).isEqualTo("gzip");
    }

    @Test
    void gzipWithoutTheHeaderAndTheHeaderWithoutGzipAreContent() {
        body = GZIP;
        assertThat(guard().read().orElseThrow().content().bytes()).isEqualTo(GZIP);

        body = "text".getBytes(UTF_8);
        headers.put("Content-Encoding", "gzip");
        assertThat(guard().read().orElseThrow().content().utf8()).isEqualTo("text");
    }

    @Test
    void contentThatIsStoredAsItIsKeepsItsGzipHeaderWhileItIsGzip() {
        body = GZIP;
        headers.put("Content-Encoding", "gzip");
        builder.etags(ETags.OF_WRITE);

        assertThat(guard().read().orElseThrow().content().bytes()).isEqualTo(GZIP);
        assertThat(fenced().header("Content-Encoding")).isEqualTo("gzip");
        assertThat(replaced(Stamp.pack(new byte[1], "next", DoneOperations.NONE))
                        .header("Content-Encoding"))
                .isEqualTo("gzip");
        assertThat(replaced(new byte[1]).header("Content-Encoding")).isEmpty();

        builder.signer((request, signed) -> request.header("Content-Encoding", "gzip"));
        assertThat(fenced().headers().get("Content-Encoding")).containsExactly("gzip");
    }

    @Test
    void anotherCodingStaysWithItsContentAndIsNotGuessedForNewContent() {
        headers.put("Content-Encoding", "br");
        assertThat(fenced().header("Content-Encoding")).isEqualTo("br, gzip");
        assertRefused(() -> replaced(new byte[1]), "Content-Encoding br", "signer");

        builder.signer((request, signed) -> request.header("Content-Encoding", "gzip"));
        assertThat(replaced(new byte[1]).headers().get("Content-Encoding")).containsExactly("gzip");
    }

    @Test
    void aRefusalNamesKmsOrWhatTheWriteKeeps() {
        headers.put("x-amz-object-lock-legal-hold", "ON");
        refusal = "<Error><Code>AccessDenied</Code></Error>";
        assertThatExceptionOfType(GuardException.class)
                .isThrownBy(this::fenced)
                .withMessageContaining("keeps the object's x-amz-object-lock-legal-hold");

        refusal = "<Error><Message>" + "x".repeat(300) + " to perform: kms:GenerateDataKey</Message></Error>";
        assertThatExceptionOfType(GuardException.class)
                .isThrownBy(this::fenced)
                .withMessageContaining("allow kms:Decrypt and kms:GenerateDataKey");
    }
}
