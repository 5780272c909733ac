package io.mandate.election.guard.http;

import io.mandate.election.guard.GuardException;
import io.mandate.election.spi.retry.Causes;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * The HTTP layer of the object guard: signs and sends an {@link ObjectRequest}, and classifies the response or failure
 * as a {@link Reply}. Thread-safe.
 */
final class ObjectWire {
    /** How many characters of an error response are quoted in an exception's message. */
    private static final int ERROR_CHARACTERS_MAX = 200;

    private static final int CAUSES_MAX = 16;

    /**
     * Matches a mention of AWS KMS in an error response: an action such as {@code kms:Decrypt}, or a code such as
     * {@code KMS.AccessDeniedException}.
     */
    private static final Pattern NAMES_KMS = Pattern.compile("\\bkms:[A-Z]|\\bKMS\\b");

    private final HttpClient client;
    private final ObjectGuardOptions options;
    private final RequestSigner signer;
    private final Versions versions;
    private final Parts parts = new Parts();

    ObjectWire(HttpClient client, ObjectGuardOptions options, RequestSigner signer) {
        this.client = client;
        this.options = options;
        this.signer = signer;
        this.versions = new Versions(options);
    }

    /**
     * Sends a request. The future completes within the request timeout. A failed request is a {@link Reply} too, so the
     * future completes exceptionally only because of a bug. Cancelling the future aborts the HTTP request.
     */
    CompletableFuture<Reply> send(ObjectRequest request) {
        CompletableFuture<HttpResponse<BoundedBody.Body>> sent;
        try {
            sent = client.sendAsync(http(request), head -> new BoundedBody(options.storedBytesMax()));
        } catch (RuntimeException problem) {
            // The signer threw, or the client refuses the URI, so this request was not sent. If it is the retry of a
            // write, an earlier attempt may still take effect.
            return CompletableFuture.completedFuture(new Reply.Refused(problem));
        }
        // Apply a timeout to the whole response. The request's own timeout ends when the headers arrive, and the body
        // could trickle in for ever.
        CompletableFuture<Reply> reply = sent.copy()
                .orTimeout(options.requestTimeout().toNanos(), TimeUnit.NANOSECONDS)
                .handle((response, failure) -> failure == null ? reply(request, response) : lost(request, failure));
        reply.whenComplete((done, cancelled) -> sent.cancel(true));
        return reply;
    }

    /**
     * Deletes a temporary object of {@link PreconditionProof}. Returns true only if the server confirms within the
     * request timeout that the object is gone.
     */
    boolean delete(URI uri) throws InterruptedException {
        CompletableFuture<HttpResponse<Void>> sent = null;
        try {
            HttpRequest.Builder http = HttpRequest.newBuilder(uri).DELETE();
            signer.sign(http, ByteBuffer.allocate(0).asReadOnlyBuffer());
            sent = client.sendAsync(http.build(), HttpResponse.BodyHandlers.discarding());
            int status = sent.get(options.requestTimeout().toNanos(), TimeUnit.NANOSECONDS)
                    .statusCode();
            return status == 200 || status == 202 || status == 204 || status == 404;
        } catch (ExecutionException | TimeoutException | RuntimeException unanswered) {
            return false;
        } finally {
            if (sent != null) {
                sent.cancel(true);
            }
        }
    }

    private HttpRequest http(ObjectRequest request) {
        if (request.upload() != null) {
            return new PutRequest(request.uri(), request.upload(), options).signedBy(signer);
        }
        Part part = request.part();
        HttpRequest.Builder http = (part == null ? HttpRequest.newBuilder(request.uri()) : part.request(request.uri()))
                .timeout(options.requestTimeout())
                .setHeader("Cache-Control", "no-cache");
        if (part == null && options.etags() == ETags.OF_CONTENT) {
            // Ask for gzip, because some stores otherwise decompress the object and change the ETag.
            http.setHeader("Accept-Encoding", "gzip");
        }
        if (part == null && options.isForS3()) {
            // Ask for the object's checksum, which S3 returns only on request.
            http.setHeader("x-amz-checksum-mode", "ENABLED");
        }
        signer.sign(http, ByteBuffer.allocate(0).asReadOnlyBuffer());
        return http.build();
    }

    private Reply lost(ObjectRequest request, Throwable failure) {
        Throwable cause = Causes.unwrap(failure);
        // If the server does not speak TLS, fail a read at once. A write counts as lost instead, because it may have
        // taken effect and then been redirected to the server without TLS.
        if (request.upload() == null && isPlainServer(cause)) {
            return new Reply.Refused(new GuardException(
                    "the server of " + ObjectRequest.name(request.uri())
                            + " answers without TLS: turn TLS on there, or begin the address with http://",
                    cause));
        }
        boolean neverConnected = cause instanceof ConnectException || cause instanceof HttpConnectTimeoutException;
        // With this property, the JDK retries a PUT by itself, so the write may have arrived before a connection
        // failed.
        boolean sentAgain = System.getProperty("jdk.httpclient.enableAllMethodRetry") != null;
        // Likewise, the failed connection may be the one that followed a redirect, after the write took effect.
        boolean redirected = client.followRedirects() != HttpClient.Redirect.NEVER;
        return new Reply.Lost(
                "no answer from " + ObjectRequest.name(request.uri()) + " (" + cause + ")",
                cause,
                request.upload() != null && (!neverConnected || sentAgain || redirected));
    }

    /**
     * Returns whether the server answered a TLS connection in plain text. The JDK reports that only in an exception's
     * message, and sometimes wraps the exception.
     */
    private static boolean isPlainServer(Throwable failure) {
        return Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
                .limit(CAUSES_MAX)
                .anyMatch(cause ->
                        cause instanceof SSLException && Causes.describe(cause).contains("plaintext connection"));
    }

    private Reply reply(ObjectRequest request, HttpResponse<BoundedBody.Body> response) {
        int status = response.statusCode();
        if (request.upload() != null
                && (status == 303 || !response.request().method().equals("PUT"))) {
            // Treat the outcome as unknown, because "See Other" may also report a successful write (RFC 9110, 15.4.4).
            return new Reply.Lost(
                    "the write of " + ObjectRequest.name(request.uri()) + " was redirected to a GET, which does not say"
                            + " whether it was written: use the address that the redirect leads to",
                    null,
                    true);
        }
        // Treat transient errors as lost responses. Status 501 is not transient: some stores return it for a
        // precondition header that they do not support.
        if ((status >= 500 && status != 501) || status == 408 || status == 429) {
            boolean maybeApplied = request.upload() != null && status != 429;
            return new Reply.Lost(said(request, response), null, maybeApplied);
        }
        if (status == 404 && BucketPages.saysMissing(response)) {
            return new Reply.Refused(new GuardException(
                    "the bucket or container of " + ObjectRequest.name(request.uri())
                            + " does not exist: create it, or correct the address",
                    null));
        }
        if (request.part() != null) {
            return new Reply.PartRead(parts.read(ObjectRequest.name(request.uri()), request.part(), response));
        }
        return request.upload() == null
                ? replyToRead(request, response)
                : replyToWrite(request, request.upload(), response);
    }

    private Reply replyToWrite(
            ObjectRequest request, ObjectRequest.Upload upload, HttpResponse<BoundedBody.Body> response) {
        return switch (response.statusCode()) {
            case 200, 201, 204 ->
                new Reply.Stored(response.headers()
                        .firstValue("ETag")
                        .filter(etag -> StrongETag.problem(etag).isEmpty())
                        .orElse(null));
            case 409, 412 -> new Reply.ConditionFailed(response.statusCode());
            // S3 answers 404 if the object was deleted meanwhile, which is a conflict. If the write expected no object,
            // the status means that the bucket does not exist.
            case 404, 410 ->
                upload.etag() == null ? refused(request, response) : new Reply.ConditionFailed(response.statusCode());
            default ->
                response.statusCode() < 300
                        ? new Reply.Lost(
                                said(request, response) + ", which does not say that it was written", null, true)
                        : refused(request, response);
        };
    }

    private Reply replyToRead(ObjectRequest request, HttpResponse<BoundedBody.Body> response) {
        return switch (response.statusCode()) {
            case 200 -> {
                try {
                    yield new Reply.Found(versions.of(request, response, parts.toRead(response.headers())));
                } catch (GuardException problem) {
                    yield new Reply.Refused(problem);
                }
            }
            case 404, 410 -> new Reply.Missing();
            default -> refused(request, response);
        };
    }

    private static Reply refused(ObjectRequest request, HttpResponse<BoundedBody.Body> response) {
        return new Reply.Refused(new GuardException(said(request, response) + ": " + remedy(request, response), null));
    }

    private static String said(ObjectRequest request, HttpResponse<BoundedBody.Body> response) {
        byte[] bytes = response.body().bytes;
        String text = new String(bytes, 0, Math.min(bytes.length, ERROR_CHARACTERS_MAX), StandardCharsets.UTF_8)
                .replaceAll("[^\\x20-\\x7e]+", " ")
                .strip();
        return (request.upload() == null ? "reading " : "writing ") + ObjectRequest.name(request.uri())
                + " was answered with status " + response.statusCode() + (text.isEmpty() ? "" : " '" + text + "'");
    }

    private static String remedy(ObjectRequest request, HttpResponse<BoundedBody.Body> response) {
        int status = response.statusCode();
        String page = BucketPages.page(response);
        if (status == 403 && NAMES_KMS.matcher(page).find()) {
            return "allow kms:Decrypt and kms:GenerateDataKey on the object's KMS key";
        }
        if (page.contains("<Code>MetadataTooLarge</Code>")) {
            return "shorten the object's metadata, which must leave the guard 200 bytes and the election's name";
        }
        Set<String> kept = request.upload() == null
                ? Set.of()
                : new TreeSet<>(request.upload().attributes().headers().keySet());
        return kept.isEmpty()
                ? remedy(status)
                : remedy(status) + "; the write keeps the object's " + String.join(", ", kept)
                        + ", so allow it to set these (such as by s3:PutObjectTagging), or have the signer set others";
    }

    private static String remedy(int status) {
        return switch (status) {
            case 401, 403 ->
                "check the request signer and the permissions (stores say this also of a missing object if listing is"
                        + " not allowed)";
            case 404 -> "check that the bucket or path exists";
            case 413 -> "the server wants smaller objects";
            default ->
                status < 400
                        ? "use the address that redirects lead to"
                        : "check the address and what the server supports";
        };
    }
}
