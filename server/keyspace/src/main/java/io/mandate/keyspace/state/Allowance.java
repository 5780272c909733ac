package io.mandate.keyspace.state;

import io.mandate.keyspace.api.AnswerSize;
import io.mandate.keyspace.index.Version;

/**
 * The size budget of one response. Range reads charge each key-value to it as they collect them, and stop when it is
 * exceeded, so an oversized response is never built. Not thread-safe.
 */
public final class Allowance {
    /** The least that a key-value takes in an encoded outcome, beside its key and value. */
    private static final int ENCODED_KEY_VALUE_BYTES_MIN = 6;

    private final int keyValueBytes;
    private final boolean builds;
    private long leftBytes;

    private Allowance(long bytesMax, int keyValueBytes, boolean builds) {
        this.leftBytes = bytesMax;
        this.keyValueBytes = keyValueBytes;
        this.builds = builds;
    }

    /** A budget for a response that is built, up to a {@linkplain AnswerSize size} of {@code bytesMax}. */
    public static Allowance building(long bytesMax) {
        return new Allowance(bytesMax, AnswerSize.KEY_VALUE_BYTES, true);
    }

    /** A budget that only finds out whether the response would exceed {@code bytesMax}, without building it. */
    static Allowance measuring(long bytesMax) {
        return new Allowance(bytesMax, AnswerSize.KEY_VALUE_BYTES, false);
    }

    /** A budget for a response that is built unless its encoding is certain to exceed {@code bytesMax}. */
    static Allowance encoding(long bytesMax) {
        return new Allowance(bytesMax, ENCODED_KEY_VALUE_BYTES_MIN, true);
    }

    /** A budget for a response that nobody needs. It is exceeded from the start, so no range is read. */
    static Allowance none() {
        return measuring(-1);
    }

    /** Whether the response is built, with its key-values and counts. If false, only its size is measured. */
    boolean builds() {
        return builds;
    }

    public boolean isExceeded() {
        return leftBytes < 0;
    }

    /** Counts a key-value; returns whether the answer is still within the bound. */
    boolean take(Version version, boolean keyOnly) {
        leftBytes -= (long) keyValueBytes + version.key().length + (keyOnly ? 0 : version.valueBytes());
        return !isExceeded();
    }

    /** Notes that the answer has at least so many further key-values; returns whether they might fit. */
    boolean expect(long keyValues) {
        if (keyValues > leftBytes / keyValueBytes) {
            leftBytes = -1;
        }
        return !isExceeded();
    }
}
