package io.mandate.election.guard.http;

import io.mandate.election.guard.GuardException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Builds the signed HTTP PUT of a guarded write. It combines the guard's metadata and precondition, the headers that
 * preserve the object's attributes, and the headers of the {@link RequestSigner}.
 */
final class PutRequest {
    /** What S3 allows for the names and values of all metadata. */
    private static final int S3_METADATA_BYTES_MAX = 2_048;

    /** The corresponding limit of Azure and Google Cloud Storage. */
    private static final int OTHER_METADATA_BYTES_MAX = 8_192;

    private final URI uri;
    private final ObjectRequest.Upload upload;
    private final ObjectGuardOptions options;
    private final byte[] body;

    PutRequest(URI uri, ObjectRequest.Upload upload, ObjectGuardOptions options) {
        this.uri = uri;
        this.upload = upload;
        this.options = options;
        byte[] content = upload.content().sharedBytes();
        this.body = isPacked() ? Stamp.pack(content, upload.lineage().latest(), upload.operations()) : content;
    }

    private boolean isPacked() {
        return options.etags() == ETags.OF_CONTENT;
    }

    /**
     * Returns the signed request. If the signer sets an attribute that the object already has, the request is built and
     * signed again without the old value. Otherwise the signer's headers might be appended to that value, or contradict
     * it.
     *
     * @throws GuardException if the request would lose something that the object has
     */
    HttpRequest signedBy(RequestSigner signer) {
        Map<String, String> kept = kept();
        HttpRequest request = sign(kept, signer);
        Set<String> signers = new HashSet<>();
        request.headers().map().forEach((header, values) -> {
            String name = header.toLowerCase(Locale.ROOT);
            if (!kept.containsKey(name) || !values.equals(List.of(kept.get(name)))) {
                signers.add(setting(name));
            }
        });
        upload.attributes().obstacles().forEach((header, problem) -> {
            if (!signers.contains(setting(header))) {
                throw GuardException.nothingWritten(ObjectRequest.name(uri), "the object would lose " + problem, null);
            }
        });
        return kept.keySet().removeIf(name -> signers.contains(setting(name))) ? sign(kept, signer) : request;
    }

    /**
     * Maps a header to the name of the setting that it controls, so that headers which override each other get the same
     * name. For example, all {@code x-amz-grant-*} headers map to the ACL header.
     */
    private static String setting(String header) {
        if (header.startsWith("x-amz-grant-")) {
            return Part.S3_ACL.header;
        }
        return Stream.of("x-amz-server-side-encryption", "x-amz-checksum-")
                .filter(header::startsWith)
                .findFirst()
                .orElse(header.replaceFirst("^x-ms-blob-", ""));
    }

    private Map<String, String> kept() {
        Map<String, String> kept = new HashMap<>(upload.attributes().headers());
        if (kept.keySet().stream().anyMatch(name -> name.startsWith("x-amz-object-lock-"))) {
            // Add a checksum, which S3 requires with an object lock. Its value is computed below.
            kept.put(Checksums.MD5, "");
        }
        if (!upload.codings().equals(Codings.NONE)
                && !upload.attributes().obstacles().containsKey(Codings.HEADER)) {
            kept.put(Codings.HEADER, (isPacked() ? upload.codings().packed() : upload.codings()).text());
        }
        kept.replaceAll((name, value) -> Checksums.isKnown(name) ? Checksums.of(name, body) : value);
        return kept;
    }

    private HttpRequest sign(Map<String, String> kept, RequestSigner signer) {
        HttpRequest.Builder http = HttpRequest.newBuilder(uri)
                .timeout(options.requestTimeout())
                .PUT(HttpRequest.BodyPublishers.ofByteArray(body));
        kept.forEach(http::setHeader);
        http.setHeader("Content-Type", upload.content().type());
        if (isPacked() && upload.codings().equals(Codings.NONE)) {
            http.setHeader("Content-Encoding", "gzip");
        }
        metadata().forEach(http::setHeader);
        if (upload.etag() == null) {
            http.setHeader("If-None-Match", "*");
        } else {
            http.setHeader("If-Match", upload.etag());
        }
        signer.sign(http, ByteBuffer.wrap(body).asReadOnlyBuffer());
        return http.build();
    }

    /** Returns the guard's metadata. Its list of writes is shortened to fit beside the object's own metadata. */
    private Map<String, String> metadata() {
        Map<String, String> own = new HashMap<>();
        own.put(options.tokenHeader(), Long.toString(upload.fence().token()));
        own.put(options.electionHeader(), URLEncoder.encode(upload.fence().election(), StandardCharsets.UTF_8));
        int operations = upload.operations().all().size();
        if (operations > 0) {
            own.put(options.operationsHeader(), Integer.toString(operations));
        }
        int taken = Stream.concat(
                        own.entrySet().stream(),
                        upload.attributes().headers().entrySet().stream()
                                .filter(header -> header.getKey().contains("-meta-")))
                .mapToInt(header -> header.getKey().length() + header.getValue().length())
                .sum();
        int room = (options.isForS3() ? S3_METADATA_BYTES_MAX : OTHER_METADATA_BYTES_MAX)
                - taken
                - options.writesHeader().length();
        own.put(options.writesHeader(), upload.lineage().within(room).text());
        return own;
    }
}
