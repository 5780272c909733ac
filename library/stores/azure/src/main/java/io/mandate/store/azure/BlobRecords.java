package io.mandate.store.azure;

import io.mandate.election.store.RequestTimeout;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.records.CasGuarantees;
import io.mandate.election.store.records.CasStore;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The {@link CasStore} on Azure Blob Storage, with one block blob for each record. A record's version is the blob's
 * ETag. Azure derives that from the time of the write, so a version never repeats, even for equal content or after a
 * deletion. Thread-safe.
 */
final class BlobRecords implements CasStore, RequestTimeout.Owner {
    private static final long TTL_MILLIS_MIN = 2_000;

    private static final int OK = 200;
    private static final int CREATED = 201;

    private static final String MISSING = "BlobNotFound";

    /**
     * The error codes that mean only that the blob does not have the expected version. The HTTP status is not enough,
     * because other errors share it.
     */
    private static final Set<String> REFUSALS = Set.of("BlobAlreadyExists", "ConditionNotMet", MISSING);

    /**
     * Extracts record names from a listing. They need no unescaping, because they have no character that XML escapes.
     */
    private static final Pattern LISTED_NAME = Pattern.compile("/([a-z]+/\\d+)</Name>");

    private static final Pattern NEXT_MARKER = Pattern.compile("<NextMarker>([^<]+)</NextMarker>");

    private final AzureBlobOptions options;
    private final Failures failures;
    private final BlobClient client;

    BlobRecords(AzureBlobOptions options) {
        this(options, null);
    }

    /**
     * Creates the store.
     *
     * @param tls the TLS context with the trusted CAs, or null for the JVM's defaults
     */
    BlobRecords(AzureBlobOptions options, @Nullable SSLContext tls) {
        this.options = options;
        this.failures = new Failures(options);
        this.client = new BlobClient(options, tls);
    }

    @Override
    public RequestTimeout requestTimeout() {
        return client.timeout();
    }

    @Override
    public CasGuarantees guarantees() {
        return CasGuarantees.of(options.store(), true)
                .withTtlMillisMin(TTL_MILLIS_MIN)
                .withPollMillisMin(options.pollPauseMin().toMillis());
    }

    @Override
    public CompletionStage<VersionedRecord> read(String name) {
        return send(name, request("GET", name, "")).thenApply(answer -> {
            if (answer.statusCode() == OK) {
                return new VersionedRecord(answer.body(), version(answer));
            }
            if (Failures.code(answer).equals(MISSING)) {
                return VersionedRecord.ABSENT;
            }
            throw failures.of("read", answer);
        });
    }

    @Override
    public CompletionStage<Set<String>> existing(String prefix) {
        return listFrom("", prefix, new HashSet<>());
    }

    private CompletionStage<Set<String>> listFrom(String marker, String prefix, Set<String> found) {
        BlobRequest list = new BlobRequest("GET", options.listing(prefix), new TreeMap<>(), "");
        BlobRequest page =
                marker.isEmpty() ? list : list.withQuery("marker=" + URLEncoder.encode(marker, StandardCharsets.UTF_8));
        return client.send(false, page).thenCompose(answer -> {
            if (answer.statusCode() != OK || !answer.body().contains("</EnumerationResults>")) {
                throw failures.of("list", answer);
            }
            LISTED_NAME.matcher(answer.body()).results().forEach(name -> found.add(name.group(1)));
            Matcher next = NEXT_MARKER.matcher(answer.body());
            return next.find() ? listFrom(next.group(1), prefix, found) : CompletableFuture.completedFuture(found);
        });
    }

    @Override
    public CompletionStage<Optional<String>> compareAndSet(
            String name, String expectedVersion, String content, String summary) {
        BlobRequest write = request("PUT", name, content)
                .withHeader("Content-Type", "text/plain; charset=utf-8")
                .withHeader("x-ms-blob-type", "BlockBlob");
        BlobRequest conditional = expectedVersion.isEmpty()
                ? write.withHeader("If-None-Match", "*")
                : write.withHeader("If-Match", expectedVersion);
        return send(name, conditional).thenApply(answer -> {
            if (answer.statusCode() == CREATED) {
                return Optional.of(version(answer));
            }
            if (REFUSALS.contains(Failures.code(answer))) {
                return Optional.empty();
            }
            throw failures.of("write", answer);
        });
    }

    private BlobRequest request(String method, String name, String body) {
        return new BlobRequest(method, options.blob(name), new TreeMap<>(), body);
    }

    private CompletableFuture<HttpResponse<String>> send(String name, BlobRequest request) {
        return client.send(CasStore.isLease(name), request);
    }

    private String version(HttpResponse<String> answer) {
        return answer.headers()
                .firstValue("ETag")
                .orElseThrow(() -> new StoreException(
                        options.store() + " answered without an ETag: see whether a proxy removes headers"));
    }

    @Override
    public void close() {
        client.close();
    }
}
