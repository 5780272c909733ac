package io.mandate.store.kubernetes;

import io.mandate.election.store.RequestTimeout;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.Watch;
import io.mandate.election.store.records.CasGuarantees;
import io.mandate.election.store.records.CasStore;
import io.mandate.store.support.Json;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The {@link CasStore} on Kubernetes, with one Lease object for each record. The record's content is in an annotation;
 * the Lease's {@code spec} is only informational.
 *
 * <p>A record's version is the object's {@code uid} and {@code resourceVersion}. Without the {@code uid}, an update of
 * a deleted Lease would create it again, and so bring back an old record.
 *
 * <p>A record's epoch, which is part of its fencing tokens, comes from the object's creation time by the server's
 * clock, in steps of 256 s. So tokens keep increasing after the objects were deleted, or the application has moved to
 * another cluster, provided that the new object is created in a later step than the old one.
 */
final class LeaseObjects implements CasStore, RequestTimeout.Owner {
    private static final String API_VERSION = "coordination.k8s.io/v1";
    private static final String CONTENT = "mandate.io/content";
    private static final String MANAGED_BY = "app.kubernetes.io/managed-by";
    private static final String PREFIX = "mandate.io/prefix";
    private static final String KIND = "mandate.io/kind";

    private static final String ABSENT = "";
    private static final char VERSION_SEPARATOR = '/';

    /**
     * The reasons with which the server refuses a conditional write. NotFound is one of them, because the Lease to be
     * replaced may have been deleted.
     */
    private static final List<String> WRITE_REFUSED = List.of("AlreadyExists", "Conflict", "NotFound");

    /** The size limit of a record. Kubernetes allows 262,144 bytes for all annotations of an object and their names. */
    private static final int CONTENT_BYTES_MAX = 250_000;

    /** The size limit of a batch read. Each record takes a request, because a list would scan the whole namespace. */
    private static final int READ_ALL_MAX = 16;

    /** The size of a list's pages, as in kubectl. */
    private static final int PAGE_OBJECTS = 500;

    /** The minimum TTL, which allows for busy API servers that sometimes need a second for a write. */
    private static final long TTL_MILLIS_MIN = 2_000;

    /** The start of epoch 0, which is 2026-01-01 in Unix time. */
    private static final long EPOCHS_BEGIN_SECONDS = 1_767_225_600;

    /** An epoch lasts 2^8 = 256 seconds, so that the range of epochs suffices for 68 years. */
    private static final int EPOCH_BITS = 8;

    /** The format of a Lease's times. The server refuses a time without exactly six fractional digits. */
    private static final DateTimeFormatter MICRO_TIME =
            new DateTimeFormatterBuilder().appendInstant(6).toFormatter();

    private final ApiClient api;
    private final String prefix;
    private final String objects;
    private final CasGuarantees guarantees;
    private final Map<String, KindWatch> watches = new ConcurrentHashMap<>();

    LeaseObjects(KubernetesOptions options) {
        this.api = new ApiClient(options);
        this.prefix = options.prefix();
        this.objects = "/apis/" + API_VERSION + "/namespaces/" + options.namespace() + "/leases";
        this.guarantees = CasGuarantees.of(api.name(), true)
                .withRecordBytesMax(CONTENT_BYTES_MAX)
                .withReadAllMax(READ_ALL_MAX)
                .withTtlMillisMin(TTL_MILLIS_MIN)
                .withWatches();
    }

    @Override
    public RequestTimeout requestTimeout() {
        return api.timeout();
    }

    @Override
    public CasGuarantees guarantees() {
        return guarantees;
    }

    private String object(String record) {
        return prefix + "-" + record.replace('/', '-');
    }

    private static String kind(String record) {
        return record.substring(0, record.indexOf('/'));
    }

    @Override
    public CompletionStage<VersionedRecord> read(String name) {
        return api.send(CasStore.isLease(name), "GET", objects + "/" + object(name), "")
                .thenApply(answer -> {
                    if (answer.refuses("NotFound")) {
                        return new VersionedRecord("", ABSENT, epochAt(answer.date()));
                    }
                    Json metadata = metadata(answer, Answer.OK);
                    String content = metadata.text("annotations", CONTENT);
                    if (content.isEmpty()) {
                        throw new StoreException("Lease " + object(name) + " of " + api.name() + " has no annotation "
                                + CONTENT + " and so is not Mandate's: choose another prefix, or delete it");
                    }
                    return new VersionedRecord(
                            content, version(metadata), epochAt(Instant.parse(metadata.text("creationTimestamp"))));
                });
    }

    /** Returns the metadata of the Lease in a successful response, and throws for any other response. */
    private Json metadata(Answer answer, int status) {
        if (answer.status() != status || !answer.object().text("kind").equals("Lease")) {
            throw api.unexpected(answer);
        }
        return answer.object().get("metadata");
    }

    private static String version(Json metadata) {
        return metadata.text("uid") + VERSION_SEPARATOR + metadata.text("resourceVersion");
    }

    private static long epochAt(Instant time) {
        long epoch = (time.getEpochSecond() - EPOCHS_BEGIN_SECONDS) >> EPOCH_BITS;
        return Math.clamp(epoch, 0, VersionedRecord.EPOCH_MAX);
    }

    /**
     * Lists the existing records whose names have a prefix. The request has no {@code resourceVersion}, so the list is
     * as current as a read, and all its pages come from one snapshot.
     */
    @Override
    public CompletionStage<Set<String>> existing(String names) {
        return listFrom("", names, new HashSet<>());
    }

    private CompletionStage<Set<String>> listFrom(String page, String names, Set<String> found) {
        String path = objectsOf(kind(names)) + "&limit=" + PAGE_OBJECTS + "&continue="
                + URLEncoder.encode(page, StandardCharsets.UTF_8);
        return api.send(false, "GET", path, "").thenCompose(answer -> {
            if (answer.status() != Answer.OK || !answer.object().text("kind").equals("LeaseList")) {
                throw api.unexpected(answer);
            }
            answer.object().get("items").elements().stream()
                    .map(lease -> lease.text("metadata", "name"))
                    .filter(name -> name.startsWith(object(names)))
                    .forEach(name ->
                            found.add(names + name.substring(object(names).length())));
            String next = answer.object().text("metadata", "continue");
            return next.isEmpty() ? CompletableFuture.completedFuture(found) : listFrom(next, names, found);
        });
    }

    @Override
    public CompletionStage<Optional<String>> compareAndSet(
            String name, String expectedVersion, String content, String summary) {
        boolean creates = expectedVersion.equals(ABSENT);
        Map<String, Object> metadata = new HashMap<>();
        metadata.put("name", object(name));
        metadata.put("labels", Map.of(MANAGED_BY, "mandate", PREFIX, prefix, KIND, kind(name)));
        metadata.put("annotations", Map.of(CONTENT, content));
        if (!creates) {
            int separator = expectedVersion.indexOf(VERSION_SEPARATOR);
            metadata.put("uid", expectedVersion.substring(0, separator));
            metadata.put("resourceVersion", expectedVersion.substring(separator + 1));
        }
        Map<String, String> forPeople = new HashMap<>();
        forPeople.put("renewTime", MICRO_TIME.format(Instant.now()));
        if (!summary.isBlank()) {
            forPeople.put("holderIdentity", summary);
        }
        String lease =
                Json.write(Map.of("apiVersion", API_VERSION, "kind", "Lease", "metadata", metadata, "spec", forPeople));
        String path = creates ? objects : objects + "/" + object(name);
        return api.send(CasStore.isLease(name), creates ? "POST" : "PUT", path, lease)
                .thenApply(answer -> WRITE_REFUSED.stream().anyMatch(answer::refuses)
                        ? Optional.empty()
                        : Optional.of(version(metadata(answer, creates ? Answer.CREATED : Answer.OK))));
    }

    @Override
    public Watch watch(String name, Runnable changed) {
        return watches.computeIfAbsent(kind(name), this::watchOf).add(object(name), changed);
    }

    private KindWatch watchOf(String kind) {
        return new KindWatch(api, objectsOf(kind));
    }

    private String objectsOf(String kind) {
        String labels = PREFIX + "=" + prefix + "," + KIND + "=" + kind;
        return objects + "?labelSelector=" + URLEncoder.encode(labels, StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        api.close();
    }
}
