package io.mandate.verify.history;

/** The specification that Lincheck runs: what one key does if its operations come one after the other. */
public final class Register {
    /** The answer to an operation that has written. No value is negative. */
    static final long WRITTEN = Long.MIN_VALUE;

    private long value;

    public long read() {
        return value;
    }

    public long write(long next) {
        value = next;
        return WRITTEN;
    }

    public long compareAndSwap(long expected, long next) {
        return value == expected ? write(next) : value;
    }

    /** Lincheck merges states that are equal. */
    @Override
    public boolean equals(Object other) {
        return other instanceof Register register && register.value == value;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(value);
    }
}
