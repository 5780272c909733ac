package io.mandate.store.s3;

import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.RequestTimeout;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.records.CasGuarantees;
import io.mandate.election.store.records.CasStore;
import io.mandate.store.aws.AwsClient;
import io.mandate.store.aws.AwsFailures;
import io.mandate.store.aws.AwsRequests;
import io.mandate.store.aws.Repeats;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseBytes;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/**
 * The {@link CasStore} on S3, with one object for each record. A record's version is the object's ETag. S3 may derive
 * that from the content alone, so each object starts with a random line; otherwise writing an earlier content again
 * would repeat an earlier version. Thread-safe.
 */
final class S3Records implements CasStore, RequestTimeout.Owner {
    private static final long TTL_MILLIS_MIN = 5_000;

    /**
     * The error codes of a refused conditional write: the object has another version than expected, another write to it
     * is under way, or it is missing. Nothing was written in these cases.
     */
    private static final Set<String> REFUSALS = Set.of("PreconditionFailed", "ConditionalRequestConflict", "NoSuchKey");

    private static final String KMS_ACTIONS = "kms:Decrypt and kms:GenerateDataKey on the bucket's key";

    private static final Pattern OBJECT = Pattern.compile("[0-9a-f-]{36}\n(?<content>.+)", Pattern.DOTALL);

    private final S3Options options;
    private final AwsRequests<S3AsyncClient> requests;

    /**
     * Creates the store.
     *
     * @param client the client, which is closed with this object if it was created for it
     */
    S3Records(AwsClient<S3AsyncClient> client, S3Options options) {
        this.options = options;
        this.requests = new AwsRequests<>(
                "mandate-s3",
                client,
                new AwsFailures(options.store(), "S3", options.timeout(), this::remedy),
                options.timeoutFollowsTtl());
    }

    private String remedy(String code) {
        return switch (code) {
            case "NoSuchBucket" -> "create it with 'aws s3 mb s3://" + options.bucket() + "'";
            case "AccessDenied" ->
                "allow s3:GetObject and s3:PutObject on arn:aws:s3:::" + options.bucket() + "/"
                        + options.prefix() + "/*, and s3:ListBucket on arn:aws:s3:::" + options.bucket()
                        + ", in the IAM policy of this process; with SSE-KMS, also " + KMS_ACTIONS;
            case "KMS.AccessDeniedException" -> "allow " + KMS_ACTIONS;
            case "PermanentRedirect", "AuthorizationHeaderMalformed" -> "name the region of the bucket in AWS_REGION";
            case "NotImplemented" -> "use another server: this one has no conditional writes";
            default -> "";
        };
    }

    @Override
    public RequestTimeout requestTimeout() {
        return requests.timeout();
    }

    @Override
    public CasGuarantees guarantees() {
        return CasGuarantees.of(options.store(), true)
                .withTtlMillisMin(TTL_MILLIS_MIN)
                .withPollMillisMin(options.pollPauseMin().toMillis());
    }

    private String key(String name) {
        return options.prefix() + "/" + name;
    }

    @Override
    public CompletionStage<VersionedRecord> read(String name) {
        GetObjectRequest request = GetObjectRequest.builder()
                .bucket(options.bucket())
                .key(key(name))
                .overrideConfiguration(requests.limits())
                .build();
        return requests.read(
                CasStore.isLease(name),
                "read an object",
                client -> client.getObject(request, AsyncResponseTransformer.toBytes())
                        .handle((found, failure) -> {
                            if (failure == null) {
                                return record(name, found);
                            }
                            if (code(failure).equals("NoSuchKey")) {
                                return VersionedRecord.ABSENT;
                            }
                            throw new CompletionException(Causes.unwrap(failure));
                        }));
    }

    private VersionedRecord record(String name, ResponseBytes<GetObjectResponse> found) {
        Matcher object = OBJECT.matcher(found.asString(StandardCharsets.UTF_8));
        if (!object.matches()) {
            throw new StoreException("object " + key(name) + " of " + options.store()
                    + " was not written by Mandate: choose a prefix that nobody else uses");
        }
        return new VersionedRecord(object.group("content"), found.response().eTag());
    }

    @Override
    public CompletionStage<Set<String>> existing(String prefix) {
        return listFrom(null, prefix, new HashSet<>());
    }

    private CompletionStage<Set<String>> listFrom(@Nullable String page, String prefix, Set<String> found) {
        ListObjectsV2Request request = ListObjectsV2Request.builder()
                .bucket(options.bucket())
                .prefix(key(prefix))
                .continuationToken(page)
                .overrideConfiguration(requests.limits())
                .build();
        return requests.read(false, "list objects", client -> client.listObjectsV2(request))
                .thenCompose(answer -> {
                    answer.contents().forEach(object -> found.add(object.key().substring(key("").length())));
                    return Boolean.TRUE.equals(answer.isTruncated())
                            ? listFrom(Objects.requireNonNull(answer.nextContinuationToken()), prefix, found)
                            : CompletableFuture.completedFuture(found);
                });
    }

    @Override
    public CompletionStage<Optional<String>> compareAndSet(
            String name, String expectedVersion, String content, String summary) {
        PutObjectRequest.Builder request = PutObjectRequest.builder()
                .bucket(options.bucket())
                .key(key(name))
                .contentType("text/plain; charset=utf-8")
                .overrideConfiguration(requests.limits());
        if (expectedVersion.isEmpty()) {
            request.ifNoneMatch("*");
        } else {
            request.ifMatch(expectedVersion);
        }
        AsyncRequestBody body = AsyncRequestBody.fromString(UUID.randomUUID() + "\n" + content);
        return requests.write(
                CasStore.isLease(name),
                "write an object",
                client -> client.putObject(request.build(), body).handle((written, failure) -> {
                    if (failure == null) {
                        return Optional.of(written.eTag());
                    }
                    if (REFUSALS.contains(code(failure))) {
                        return Optional.empty();
                    }
                    throw new CompletionException(Causes.unwrap(failure));
                }));
    }

    private static String code(Throwable failure) {
        return Repeats.code(Causes.unwrap(failure));
    }

    @Override
    public void close() {
        requests.close();
    }
}
