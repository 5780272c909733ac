package io.mandate.election.internal.shared;

import java.net.URISyntaxException;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Words an exception for a record that operators read, and that must not hold the application's secrets. */
public final class ExceptionText {
    /** A URL after its scheme, also in JSON. One with a blank goes on while its words look like a path or a query. */
    private static final Pattern URL =
            Pattern.compile(":(?://|\\\\/\\\\/)([^\\s\"]*+(?: [^\\s\"&/]*+[&/][^\\s\"]*+)*+)");

    private static final Pattern JDBC_WITHOUT_HOST = Pattern.compile("(jdbc:\\w+:)(?![\\w:]*//)[^\\s\"]+");

    private static final int READ_CHARS_MAX = 4_000;

    private static final int CAUSE_CHARS_MAX = 200;

    private static final int OWN_CHARS_MAX = 300;

    private ExceptionText() {}

    /**
     * Returns the class and the first line of the message, of the exception and of its root cause. The further lines
     * are omitted, because databases quote a row's values there.
     */
    public static String of(Throwable own) {
        String text = shortened(lineOf(own), OWN_CHARS_MAX);
        String cause = shortened(lineOf(rootOf(own)), CAUSE_CHARS_MAX);
        return rootOf(own) == own || text.contains(cause) ? text : text + "; caused by " + cause;
    }

    private static Throwable rootOf(Throwable thrown) {
        return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                .limit(100)
                .toList()
                .getLast();
    }

    private static String lineOf(Throwable thrown) {
        String message = thrown.getLocalizedMessage();
        if (message != null && rootOf(thrown) instanceof URISyntaxException malformed) {
            message = message.replace(malformed.getInput(), malformed.getInput().replaceAll("[\\s\"]", "_"));
        }
        return thrown.getClass().getName()
                + (message == null
                        ? ""
                        : ": "
                                + withoutSecrets(
                                        message.strip().lines().findFirst().orElse("")));
    }

    /** Keeps only the scheme and the host of each URL, because a login, a path or a query can have a secret. */
    public static String withoutSecrets(String line) {
        String text = JDBC_WITHOUT_HOST.matcher(shortened(line, READ_CHARS_MAX)).replaceAll("$1…");
        return URL.matcher(text).replaceAll(url -> Matcher.quoteReplacement("://" + hostOf(url.group(1))));
    }

    private static String hostOf(String afterScheme) {
        String authority = afterScheme.split("[/?#;\\\\ ]", 2)[0];
        String rest = afterScheme.substring(authority.length());
        // A password may have any character, so what looks like the host may be a part of it.
        boolean isInDoubt = rest.contains("@") && (authority.contains(":") || authority.contains("@"));
        return isInDoubt
                ? "…"
                : authority.substring(authority.lastIndexOf('@') + 1) + (rest.length() > 1 ? "/…" : rest);
    }

    /** As {@link #field}, but a text that is cut ends in an ellipsis. */
    public static String shortened(String text, int charsMax) {
        return text.codePointCount(0, text.length()) <= charsMax
                ? field(text, charsMax)
                : field(text, charsMax - 1) + "…";
    }

    /** Truncates a text, and replaces control characters and lone surrogates with spaces. */
    public static String field(String text, int charsMax) {
        StringBuilder field = new StringBuilder();
        text.codePoints()
                .limit(charsMax)
                .map(each ->
                        Character.isISOControl(each) || Character.getType(each) == Character.SURROGATE ? ' ' : each)
                .forEach(field::appendCodePoint);
        return field.toString();
    }
}
