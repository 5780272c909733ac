package io.mandate.election.guard.http;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Checks that an ETag is a single strong entity tag (RFC 9110, section 8.8.3), as a conditional write needs. In
 * {@code If-Match}, a weak tag never matches, and {@code *} or a list would match more than one version.
 */
final class StrongETag {
    private static final Pattern FORM = Pattern.compile("\"[\\x21\\x23-\\x7e\\x80-\\xff]*\"");

    private StrongETag() {}

    /** Returns why the ETag cannot be used for a conditional write, or an empty optional if it can. */
    static Optional<String> problem(String etag) {
        if (etag.startsWith("W/")) {
            return Optional.of(
                    "the ETag " + etag + " is weak, so different versions may have the same one, and no write can be"
                            + " conditional on it: use a server or path that gives strong ETags (a proxy that"
                            + " compresses answers makes them weak)");
        }
        if (!FORM.matcher(etag).matches()) {
            return Optional.of("the ETag " + etag
                    + " is not an entity tag in double quotes: RFC 9110, section 8.8.3, asks for them");
        }
        return Optional.empty();
    }
}
