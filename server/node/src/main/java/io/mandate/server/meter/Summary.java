package io.mandate.server.meter;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The number and the sum of some values, and the largest of the last one to two minutes. Thread-safe. */
public final class Summary {
    private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final LongSupplier nanoTime;
    private long count;
    private double sum;
    private long window;
    private double windowMax;
    private double previousWindowMax;

    Summary(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Records a value that is not negative. */
    public synchronized void observe(double value) {
        rotate();
        count++;
        sum += value;
        windowMax = Math.max(windowMax, value);
    }

    synchronized double recentMax() {
        rotate();
        return Math.max(windowMax, previousWindowMax);
    }

    private void rotate() {
        long now = Math.floorDiv(nanoTime.getAsLong(), WINDOW_NANOS);
        if (now != window) {
            previousWindowMax = now == window + 1 ? windowMax : 0;
            windowMax = 0;
            window = now;
        }
    }

    synchronized void append(StringBuilder text, String name, Labels labels) {
        TextMetrics.line(text, name + "_count", labels, Long.toString(count));
        TextMetrics.line(text, name + "_sum", labels, TextMetrics.number(sum));
    }
}
