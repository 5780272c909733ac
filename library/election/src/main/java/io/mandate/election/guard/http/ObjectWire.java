package io.mandate.election.guard.http;

import io.mandate.election.guard.Fence;
import io.mandate.election.guard.GuardException;
import io.mandate.election.spi.retry.Causes;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Translates requests into HTTP, and responses into replies. Thread-safe. */
final class ObjectWire {
    /** Enough of an error page to see what it is about. */
    private static final int ERROR_CHARACTERS_MAX = 200;

    private static final int CAUSES_MAX = 16;

    private final HttpClient client;
    private final ObjectGuardOptions options;
    private final RequestSigner signer;

    ObjectWire(HttpClient client, ObjectGuardOptions options, RequestSigner signer) {
        this.client = client;
        this.options = options;
        this.signer = signer;
    }

    /** Completes within the request timeout, and exceptionally only for a defect. Cancelling it closes the exchange. */
    CompletableFuture<Reply> send(ObjectRequest request) {
        CompletableFuture<HttpResponse<BoundedBody.Body>> sent;
        try {
            sent = client.sendAsync(http(request), head -> new BoundedBody(options.storedBytesMax()));
        } catch (RuntimeException problem) {
            // The signer threw, or the client refuses the URI. An earlier copy of a write may be on its way all the
            // same.
            return CompletableFuture.completedFuture(new Reply.Refused(problem));
        }
        // The request's own timeout ends with the head of the answer; a body may trickle for ever.
        CompletableFuture<Reply> reply = sent.copy()
                .orTimeout(options.requestTimeout().toNanos(), TimeUnit.NANOSECONDS)
                .handle((response, failure) -> failure == null ? reply(request, response) : lost(request, failure));
        reply.whenComplete((done, cancelled) -> sent.cancel(true));
        return reply;
    }

    /** Deletes an object of a proof. False if the server does not say within the request timeout that it is gone. */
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
        HttpRequest.Builder http = HttpRequest.newBuilder(request.uri()).timeout(options.requestTimeout());
        ObjectRequest.Upload upload = request.upload();
        byte[] body = new byte[0];
        if (upload == null) {
            http.GET().setHeader("Cache-Control", "no-cache");
            if (options.etags() == ETags.OF_CONTENT) {
                // Some stores unpack gzip for clients that do not ask for it, and change the ETag.
                http.setHeader("Accept-Encoding", "gzip");
            }
        } else {
            body = upload.content().sharedBytes();
            if (options.etags() == ETags.OF_CONTENT) {
                body = Stamp.pack(body, upload.lineage().latest(), upload.operations());
                http.setHeader("Content-Encoding", "gzip");
            }
            http.PUT(HttpRequest.BodyPublishers.ofByteArray(body))
                    .setHeader("Content-Type", upload.content().type())
                    .setHeader(
                            options.tokenHeader(), Long.toString(upload.fence().token()))
                    .setHeader(
                            options.electionHeader(),
                            URLEncoder.encode(upload.fence().election(), StandardCharsets.UTF_8))
                    .setHeader(options.writesHeader(), upload.lineage().text());
            int operations = upload.operations().all().size();
            if (operations > 0) {
                http.setHeader(options.operationsHeader(), Integer.toString(operations));
            }
            if (upload.etag() == null) {
                http.setHeader("If-None-Match", "*");
            } else {
                http.setHeader("If-Match", upload.etag());
            }
        }
        signer.sign(http, ByteBuffer.wrap(body).asReadOnlyBuffer());
        return http.build();
    }

    private Reply lost(ObjectRequest request, Throwable failure) {
        Throwable cause = Causes.unwrap(failure);
        // A write stays in doubt: this may be the connection to where a redirect led.
        if (request.upload() == null && isPlainServer(cause)) {
            return new Reply.Refused(new GuardException(
                    "the server of " + ObjectRequest.name(request.uri())
                            + " answers without TLS: turn TLS on there, or begin the address with http://",
                    cause));
        }
        boolean neverConnected = cause instanceof ConnectException || cause instanceof HttpConnectTimeoutException;
        // With this set the JDK sends a PUT again by itself, so that a refused connection may be the second one.
        boolean sentAgain = System.getProperty("jdk.httpclient.enableAllMethodRetry") != null;
        // Or it is the one to where a redirect led, after the write was done.
        boolean redirected = client.followRedirects() != HttpClient.Redirect.NEVER;
        return new Reply.Lost(
                "no answer from " + ObjectRequest.name(request.uri()) + " (" + cause + ")",
                cause,
                request.upload() != null && (!neverConnected || sentAgain || redirected));
    }

    /** The JDK has only this text for it, and sometimes wraps the exception. */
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
            // "See Other" is also how a server may say that it has written (RFC 9110, 15.4.4).
            return new Reply.Lost(
                    "the write of " + ObjectRequest.name(request.uri()) + " was redirected to a GET, which does not say"
                            + " whether it was written: use the address that the redirect leads to",
                    null,
                    true);
        }
        // 501 is what some stores say to a condition that they do not know.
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
            // The answer of S3 if the object was deleted meanwhile. Without an object expected it means that there is
            // no such bucket.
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
                    yield new Reply.Found(version(request, response));
                } catch (GuardException problem) {
                    yield new Reply.Refused(problem);
                }
            }
            case 404, 410 -> new Reply.Missing();
            default -> refused(request, response);
        };
    }

    private Version version(ObjectRequest request, HttpResponse<BoundedBody.Body> response) {
        String name = ObjectRequest.name(request.uri());
        HttpHeaders headers = response.headers();
        if (headers.firstValue("ETag").isEmpty() && BucketPages.isListing(response)) {
            throw new GuardException(
                    name + " is a listing, not an object: name both the bucket and the object's key", null);
        }
        String etag = headers.firstValue("ETag")
                .orElseThrow(() -> new UnsafeServerException(name
                        + " has no ETag, without which no write can be made conditional: use a "
                        + "server that gives ETags"));
        StrongETag.problem(etag).ifPresent(problem -> {
            throw new UnsafeServerException(name + ": " + problem);
        });
        byte[] stored = response.body().bytes;
        if (!response.body().whole) {
            throw tooLarge(name);
        }
        if (options.etags() == ETags.OF_WRITE && etag.equals("\"" + md5(stored) + "\"")) {
            throw new UnsafeServerException(
                    "the ETag of " + name + " is the MD5 of its content, so that two writes of the"
                            + " same content cannot be told apart: use ETags.OF_CONTENT");
        }
        Optional<String> token = metadata(name, headers, options.tokenHeader());
        Optional<Lineage> writes = metadata(name, headers, options.writesHeader())
                .map(text -> Lineage.parse(text)
                        .orElseThrow(() -> malformed(name, options.writesHeader(), text, "list of writes")));
        Lineage lineage = writes.orElseGet(() -> Lineage.foreign(etag));
        boolean stamped = Stamp.isOn(stored, lineage.latest());
        byte[] content = stamped ? unpack(name, stored) : stored;
        if (content.length > options.contentBytesMax()) {
            throw tooLarge(name);
        }
        String type = headers.firstValue("Content-Type").orElse("application/octet-stream");
        long number = token.map(text -> token(name, text)).orElse(0L);
        String election = metadata(name, headers, options.electionHeader())
                .map(text -> election(name, text))
                .orElse("");
        return new Version(
                new StoredObject(Content.owning(content).as(type), etag, number),
                new Fence(election, number, writes.map(Lineage::writer).orElse(Fence.WRITER_NOT_KEPT)),
                lineage,
                operations(name, headers, stored, stamped));
    }

    /** A server that unpacks gzip would have the guard forget them, and do operations twice. */
    private DoneOperations operations(String name, HttpHeaders headers, byte[] stored, boolean stamped) {
        String count = metadata(name, headers, options.operationsHeader()).orElse("0");
        DoneOperations operations = DoneOperations.NONE;
        if (stamped) {
            try {
                operations = Stamp.operations(stored);
            } catch (IOException damaged) {
                throw damaged(name, damaged);
            }
        }
        if (!count.equals(Integer.toString(operations.all().size()))) {
            throw new UnsafeServerException(name + " was written with " + count
                    + " operations in the header of its gzip, and came back with "
                    + operations.all().size() + ": have the server, and proxies before it, store and return gzip as it"
                    + " is");
        }
        return operations;
    }

    private static GuardException damaged(String name, IOException damage) {
        return new GuardException(name + " is damaged: its gzip cannot be read; restore it", damage);
    }

    private byte[] unpack(String name, byte[] stored) {
        try {
            return Stamp.unpack(stored, options.contentBytesMax()).orElseThrow(() -> tooLarge(name));
        } catch (IOException damaged) {
            throw damaged(name, damaged);
        }
    }

    private Optional<String> metadata(String name, HttpHeaders headers, String header) {
        List<String> values = headers.allValues(header);
        if (values.size() > 1) {
            throw malformed(name, header, String.join(", ", values), "single value");
        }
        return values.stream().findFirst().map(String::strip);
    }

    private String election(String name, String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException notEncoded) {
            throw malformed(name, options.electionHeader(), text, "name of an election");
        }
    }

    private long token(String name, String text) {
        try {
            long token = Long.parseLong(text);
            if (token >= 0) {
                return token;
            }
        } catch (NumberFormatException notANumber) {
            throw malformed(name, options.tokenHeader(), text, "fencing token");
        }
        throw malformed(name, options.tokenHeader(), text, "fencing token");
    }

    private static GuardException malformed(String name, String header, String text, String what) {
        return new GuardException(
                "the metadata " + header + " of " + name + " is '" + text + "', which is no " + what
                        + ": something else than this guard wrote it; find out what, then correct it by hand",
                null);
    }

    private GuardException tooLarge(String name) {
        return new GuardException(
                name + " holds more than the " + options.contentBytesMax()
                        + " bytes that this guard reads: raise contentBytesMax, or split the object",
                null);
    }

    private static String md5(byte[] bytes) {
        return HexFormat.of().formatHex(Lineage.digest("MD5", bytes));
    }

    private static Reply refused(ObjectRequest request, HttpResponse<BoundedBody.Body> response) {
        return new Reply.Refused(
                new GuardException(said(request, response) + ": " + remedy(response.statusCode()), null));
    }

    private static String said(ObjectRequest request, HttpResponse<BoundedBody.Body> response) {
        byte[] bytes = response.body().bytes;
        String text = new String(bytes, 0, Math.min(bytes.length, ERROR_CHARACTERS_MAX), StandardCharsets.UTF_8)
                .replaceAll("[^\\x20-\\x7e]+", " ")
                .strip();
        return (request.upload() == null ? "reading " : "writing ") + ObjectRequest.name(request.uri())
                + " was answered with status " + response.statusCode() + (text.isEmpty() ? "" : " '" + text + "'");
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
