package io.mandate.cli.arguments;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses durations in the forms of Go ({@code 500ms}, {@code 1.5s}, {@code 1h30m}), with days ({@code 7d}), and of ISO
 * 8601 ({@code PT90M}). A bare number means seconds. The maximum is a hundred years, so that the nanoseconds fit into a
 * long with room for additions.
 */
public final class DurationConverter implements ITypeConverter<Duration> {
    static final Duration MAX = Duration.ofDays(36_500);

    private static final Pattern PART =
            Pattern.compile("(\\d{1,19}(?:\\.\\d{0,19})?|\\.\\d{1,19})(ns|[uµμ]s|ms|s|m|h|d)");

    /** Converts a duration to whole milliseconds. A number without a unit means milliseconds. */
    public static final class Millis implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return text.matches("[+-]?\\d{1,18}")
                    ? Long.parseLong(text)
                    : whole(text, Duration.ofMillis(1), "milliseconds");
        }
    }

    /** Converts a duration to whole seconds. A number without a unit means seconds. */
    public static final class Seconds implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return text.matches("[+-]?\\d{1,18}")
                    ? Long.parseLong(text)
                    : whole(text, Duration.ofSeconds(1), "seconds");
        }
    }

    private static long whole(String text, Duration unit, String units) {
        long nanos = new DurationConverter().convert(text).toNanos();
        if (nanos % unit.toNanos() != 0) {
            throw new TypeConversionException("'" + text + "' must be a whole number of " + units);
        }
        return nanos / unit.toNanos();
    }

    @Override
    public Duration convert(String text) {
        try {
            return parse(text);
        } catch (IllegalArgumentException unreadable) {
            throw new TypeConversionException(unreadable.getMessage());
        }
    }

    /**
     * Parses a duration.
     *
     * @throws IllegalArgumentException naming the text and the forms allowed
     */
    public static Duration parse(String text) {
        if (text.matches("\\d{1,12}")) {
            return bounded(text, new BigDecimal(text).multiply(nanosOf("s")));
        }
        if (text.matches("(?i)P[^-]*")) {
            try {
                Duration iso = Duration.parse(text);
                return bounded(text, BigDecimal.valueOf(iso.getSeconds()).multiply(nanosOf("s")))
                        .plusNanos(iso.getNano());
            } catch (DateTimeParseException other) {
                throw unreadable(text);
            }
        }
        Matcher parts = PART.matcher(text);
        BigDecimal nanos = BigDecimal.ZERO;
        int start = text.startsWith("+") ? 1 : 0;
        int read = start;
        while (parts.find() && parts.start() == read) {
            nanos = nanos.add(new BigDecimal(parts.group(1)).multiply(nanosOf(parts.group(2))));
            read = parts.end();
        }
        if (read == start || read < text.length()) {
            throw unreadable(text);
        }
        return bounded(text, nanos);
    }

    private static IllegalArgumentException unreadable(String text) {
        return new IllegalArgumentException(
                "'" + text + "' is not a duration: write for instance 500ms, 1.5s, 5m or 1h30m");
    }

    private static BigDecimal nanosOf(String unit) {
        TimeUnit named = switch (unit) {
            case "ns" -> TimeUnit.NANOSECONDS;
            case "ms" -> TimeUnit.MILLISECONDS;
            case "s" -> TimeUnit.SECONDS;
            case "m" -> TimeUnit.MINUTES;
            case "h" -> TimeUnit.HOURS;
            case "d" -> TimeUnit.DAYS;
            default -> TimeUnit.MICROSECONDS;
        };
        return BigDecimal.valueOf(named.toNanos(1));
    }

    private static Duration bounded(String text, BigDecimal nanos) {
        if (nanos.compareTo(BigDecimal.valueOf(MAX.toNanos())) > 0) {
            throw new IllegalArgumentException("'" + text + "' is longer than " + MAX.toHours() + "h, a hundred years");
        }
        return Duration.ofNanos(nanos.longValue());
    }
}
