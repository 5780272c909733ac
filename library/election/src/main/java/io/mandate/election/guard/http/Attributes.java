package io.mandate.election.guard.http;

import java.net.http.HttpHeaders;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The attributes of a stored object besides its content and the guard's metadata, such as cache headers, tags and the
 * ACL. A PUT replaces them all, so each write must send them again. Header names are in lower case.
 *
 * @param headers the PUT headers that preserve the attributes
 * @param obstacles a message for each attribute that cannot be preserved, by header. The write is refused unless the
 *     {@link RequestSigner} sets that header itself
 * @param unread the attributes that must still be fetched by separate requests before the write
 */
record Attributes(Map<String, String> headers, Map<String, String> obstacles, List<Part> unread) {
    static final Attributes NONE = new Attributes(Map.of(), Map.of(), List.of());

    private static final Set<String> STANDARD = Set.of("cache-control", "content-disposition", "content-language");

    /**
     * Matches the headers that a GET returns in the form in which a PUT sets them. SSE-C headers are excluded, because
     * the signer supplies those keys.
     */
    private static final Pattern STORED = Pattern.compile("expires|x-[a-z]+-meta-.*|x-(amz|goog)-storage-class"
            + "|x-amz-server-side-encryption(?!-customer).*|x-amz-website-redirect-location"
            + "|x-amz-object-lock-(mode|retain-until-date|legal-hold)"
            + "|x-ms-(encryption-scope|legal-hold|immutability-policy-(mode|until-date))");

    /** Matches header values that can be sent unchanged. The JDK's client replaces other characters with "?". */
    private static final Pattern SENDABLE = Pattern.compile("[\\t\\x20-\\x7e]*");

    private static final Set<String> ARCHIVES = Set.of("GLACIER", "DEEP_ARCHIVE");

    Attributes {
        headers = Map.copyOf(headers);
        obstacles = Map.copyOf(obstacles);
        unread = List.copyOf(unread);
    }

    /**
     * Returns the attributes that the response headers of a GET show. Checksum headers still have the values of the old
     * body; {@link PutRequest} computes them again.
     */
    static Attributes of(HttpHeaders answer, ObjectGuardOptions options, List<Part> unread) {
        Map<String, String> headers = new HashMap<>();
        Map<String, String> obstacles = new HashMap<>();
        boolean azure = answer.firstValue("x-ms-blob-type").isPresent();
        answer.map().forEach((header, values) -> {
            String name = header.toLowerCase(Locale.ROOT);
            if (!isKept(name, azure, options)) {
                return;
            }
            String sent = azure && STANDARD.contains(name) ? "x-ms-blob-" + name : name;
            String value = String.join(",", values);
            String problem = problem(name, value);
            if (problem.isEmpty()) {
                headers.put(sent, value);
            } else {
                obstacles.put(sent, problem + ", or have the signer set " + sent);
            }
        });
        if (!answer.firstValue("x-amz-missing-meta").orElse("0").equals("0")) {
            obstacles.put(
                    "x-amz-missing-meta",
                    "metadata that the server cannot return as headers (x-amz-missing-meta): rename or remove it");
        }
        dropIfOver(headers, answer, "x-amz-object-lock-retain-until-date", "x-amz-object-lock-mode");
        dropIfOver(headers, answer, "x-ms-immutability-policy-until-date", "x-ms-immutability-policy-mode");
        return new Attributes(headers, obstacles, unread);
    }

    private static boolean isKept(String name, boolean azure, ObjectGuardOptions options) {
        // Checksums are not kept on Azure, which computes the MD5 of each upload itself.
        return !options.isOwn(name)
                && (STANDARD.contains(name)
                        || STORED.matcher(name).matches()
                        || options.keptHeaders().contains(name)
                        || (Checksums.isOne(name) && !azure));
    }

    /** Returns why a header cannot be sent again; empty if it can. */
    private static String problem(String name, String value) {
        if (!SENDABLE.matcher(value).matches()) {
            return "its header " + name + ", because Java's HTTP client sends only ASCII: store the value in an"
                    + " encoded form (RFC 2047 or RFC 8187)";
        }
        if (name.equals("x-amz-storage-class") && ARCHIVES.contains(value)) {
            return "its storage class " + value + ", in which the next version could not be read: change the class";
        }
        return Checksums.isOne(name) && !Checksums.isKnown(name)
                ? "its checksum " + name + ", which the guard cannot compute: store it with SHA-256 or a CRC"
                : "";
    }

    /** Omits an object lock that has expired, because servers reject a retention date in the past. */
    private static void dropIfOver(Map<String, String> headers, HttpHeaders answer, String until, String mode) {
        String end = headers.get(until);
        try {
            if (end != null
                    && !instant(end)
                            .isAfter(answer.firstValue("Date")
                                    .map(Attributes::instant)
                                    .orElse(Instant.MIN))) {
                headers.remove(until);
                headers.remove(mode);
            }
        } catch (DateTimeParseException unknownForm) {
            // Keep the lock headers, and let the server validate the date.
        }
    }

    private static Instant instant(String date) {
        return date.endsWith("GMT")
                ? DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from)
                : Instant.parse(date);
    }

    /** Adds the attributes that were fetched for the first {@code unread} part, and takes that part off the list. */
    Attributes with(Attributes part) {
        Map<String, String> allHeaders = new HashMap<>(headers);
        allHeaders.putAll(part.headers);
        Map<String, String> allObstacles = new HashMap<>(obstacles);
        allObstacles.putAll(part.obstacles);
        return new Attributes(allHeaders, allObstacles, unread.subList(1, unread.size()));
    }

    /** Returns these attributes with another obstacle. */
    Attributes withObstacle(String header, String problem) {
        Map<String, String> more = new HashMap<>(obstacles);
        more.put(header, problem);
        return new Attributes(headers, more, unread);
    }
}
