package io.mandate.election.guard.http;

import io.mandate.election.guard.Fence;
import io.mandate.election.guard.GuardException;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Parses and validates the response to the GET of a guarded object, and returns it as a {@link Version}. Thread-safe.
 */
final class Versions {
    private final ObjectGuardOptions options;

    Versions(ObjectGuardOptions options) {
        this.options = options;
    }

    /**
     * Converts the response to a successful GET into a version.
     *
     * @param unread the parts, such as tags, that must still be fetched before a write
     * @throws GuardException if the response is unusable
     */
    Version of(ObjectRequest request, HttpResponse<BoundedBody.Body> response, List<Part> unread) {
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
        Codings codings = Codings.of(headers);
        // Treat an outer gzip as a transport encoding, even if a writer added it, because the guard asks for gzip on
        // each read and applies it again on each write.
        boolean packed = options.etags() == ETags.OF_CONTENT && codings.endsWithGzip();
        byte[] content = stamped ? unpack(name, stored) : packed ? unpackIfGzip(name, stored) : stored;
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
                operations(name, headers, stored, stamped),
                stamped || packed ? codings.unpacked() : codings,
                Attributes.of(headers, options, unread));
    }

    /**
     * Reads the completed operations from the gzip header, and compares their number with the count in the metadata.
     * This detects a server that has decompressed the object, and so lost the operations.
     */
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

    /** Decompresses the bytes. If they are labelled as gzip but are not valid gzip, returns them unchanged. */
    private byte[] unpackIfGzip(String name, byte[] stored) {
        try {
            return Stamp.unpack(stored, options.contentBytesMax()).orElseThrow(() -> tooLarge(name));
        } catch (IOException notGzip) {
            return stored;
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
                "the metadata " + header + " of " + name + " is '" + text + "', which is not a valid " + what
                        + ": this guard did not write that value; find out what did, then correct the value by hand",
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
}
