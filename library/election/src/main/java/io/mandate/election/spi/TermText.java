package io.mandate.election.spi;

import io.mandate.election.Term;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.TermState;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts a term to and from the text with which another program passes a fence; this text is the value of
 * {@code MANDATE_TERM}. The text has only lower-case letters, digits, dots and hyphens, so it needs no escaping in a
 * shell or an SQL literal. It is not a secret.
 *
 * <pre>
 * v1.TOKEN.WRITER.SINCE.LOCK.HASH.ELECTION.CANDIDATE.FORMER-FORMER.end
 * </pre>
 *
 * <p>{@code WRITER} identifies the term and its store, as in {@link io.mandate.election.guard.Fence#writer}.
 * {@code SINCE} is a lower bound of the tokens that the store has issued for the election since its last move.
 * {@code FORMER} lists the names that a moved election has had. {@code LOCK} is 0, except for a lock with a key, where
 * it is the wall-clock time at which the text was made, in milliseconds since 1970. {@code HASH} is the unsigned hash
 * code of the election's name, which the tag of a transaction on PostgreSQL needs. Names are encoded as UTF-8 in
 * hexadecimal. The SQL of {@code GuardFunctions} reads the same fields.
 *
 * <p>This class is thread-safe.
 *
 * @apiNote For integrations.
 */
public final class TermText {
    /** The environment variable in which {@code mandate run} and {@code mandate lock} pass the text. */
    public static final String VARIABLE = "MANDATE_TERM";

    private static final Pattern FORM = Pattern.compile(
            "v1\\.([1-9]\\d*)\\.(\\d+)\\.(\\d+)\\.(\\d+)\\.\\d+\\.([0-9a-f]+)\\.([0-9a-f]*)\\.([0-9a-f-]*)\\.end");
    private static final int SHOWN_CHARS_MAX = 60;

    private TermText() {}

    /** Returns the text of a term. Create the text once, when the term begins, and reuse it. */
    public static String of(Term term) {
        TermState state = TermAccess.stateOf(term);
        TermOrigin origin = state.origin();
        boolean isKeyedLock = state.isOfLock() && term.election().contains("/");
        long lockMillis = isKeyedLock ? term.deadline().minus(term.remaining()).toEpochMilli() : 0;
        return "v1." + term.token() + "." + origin.writer() + "." + origin.since() + "." + lockMillis + "."
                + Integer.toUnsignedString(term.election().hashCode()) + "." + hex(term.election()) + "."
                + hex(term.candidate()) + "."
                + origin.formerElections().stream().map(TermText::hex).collect(Collectors.joining("-")) + ".end";
    }

    /**
     * Returns a term from its text, for use with guards. The text has no deadline, so the returned term counts as valid
     * until a guard refuses it.
     *
     * @throws IllegalArgumentException if the text does not have the form that {@link #of} produces
     */
    public static Term parse(String text) {
        Matcher field = FORM.matcher(text);
        if (!field.matches()) {
            throw malformed(text);
        }
        try {
            long token = Long.parseLong(field.group(1));
            List<String> former = Stream.of(field.group(7).split("-", -1))
                    .filter(name -> !name.isEmpty())
                    .map(TermText::unhex)
                    .toList();
            return TermAccess.of(new PassedTerm(
                    unhex(field.group(5)),
                    unhex(field.group(6)),
                    token,
                    new TermOrigin(token, Long.parseLong(field.group(2)), Long.parseLong(field.group(3)), former),
                    Instant.ofEpochMilli(Long.parseLong(field.group(4)))));
        } catch (IllegalArgumentException outOfRange) {
            throw malformed(text);
        }
    }

    private static IllegalArgumentException malformed(String text) {
        return new IllegalArgumentException("'" + text.substring(0, Math.min(text.length(), SHOWN_CHARS_MAX))
                + "' is not a term: pass the whole value of " + VARIABLE + ", which 'mandate run' sets");
    }

    private static String hex(String name) {
        return HexFormat.of().formatHex(name.getBytes(StandardCharsets.UTF_8));
    }

    private static String unhex(String digits) {
        return new String(HexFormat.of().parseHex(digits), StandardCharsets.UTF_8);
    }
}
