package io.mandate.election.guard.http;

import java.net.http.HttpHeaders;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The parsed {@code Content-Encoding} of an object: its codings, such as gzip, in the order in which they were applied
 * (RFC 9110, section 8.4).
 *
 * @param names in lower case
 */
record Codings(List<String> names) {
    static final Codings NONE = new Codings(List.of());
    static final String HEADER = "content-encoding";

    private static final String GZIP = "gzip";

    /**
     * Values that uploaders put into the header although they are not encodings. They are dropped, because they do harm
     * when combined with gzip.
     */
    private static final Set<String> NO_CODINGS = Set.of("", "identity", "aws-chunked", "utf-8", "utf8");

    Codings {
        names = List.copyOf(names);
    }

    static Codings of(HttpHeaders headers) {
        return new Codings(headers.allValues(HEADER).stream()
                .flatMap(value -> Stream.of(value.split(",", -1)))
                .map(name -> name.strip().toLowerCase(Locale.ROOT))
                .map(name -> name.equals("x-gzip") ? GZIP : name)
                .filter(name -> !NO_CODINGS.contains(name))
                .toList());
    }

    boolean endsWithGzip() {
        return !names.isEmpty() && names.getLast().equals(GZIP);
    }

    /** Returns these codings without the last coding if that is gzip, and otherwise unchanged. */
    Codings unpacked() {
        return endsWithGzip() ? new Codings(names.subList(0, names.size() - 1)) : this;
    }

    Codings packed() {
        return new Codings(Stream.concat(names.stream(), Stream.of(GZIP)).toList());
    }

    /** Whether these codings can be detected from the bytes alone, which holds only for gzip or no coding. */
    boolean areRecognizable() {
        return unpacked().equals(NONE);
    }

    /**
     * Returns the codings for new content that replaces content with these {@linkplain #areRecognizable recognizable}
     * codings: the same codings if the new bytes are gzip, and otherwise none.
     */
    Codings ofReplacement(byte[] bytes) {
        return Stamp.isGzip(bytes) ? this : NONE;
    }

    String text() {
        return String.join(", ", names);
    }
}
