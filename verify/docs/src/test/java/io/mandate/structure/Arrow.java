package io.mandate.structure;

import java.util.Comparator;

/** One part depends on another. */
record Arrow(String from, String to) implements Comparable<Arrow> {
    private static final Comparator<Arrow> ORDER =
            Comparator.comparing(Arrow::from).thenComparing(Arrow::to);

    @Override
    public int compareTo(Arrow other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return from + " -> " + to;
    }
}
