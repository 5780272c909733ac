package io.mandate.bench.guards;

import java.util.Locale;

/** Writes the cells of the tables of {@link GuardGoals}. */
final class Figures {
    private Figures() {}

    static String millis(double millis) {
        return String.format(Locale.ROOT, "%.3f ms", millis);
    }

    static String ratio(double dividend, double divisor) {
        return String.format(Locale.ROOT, "%.2f", dividend / divisor);
    }
}
