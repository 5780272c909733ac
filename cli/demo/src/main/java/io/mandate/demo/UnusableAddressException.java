package io.mandate.demo;

/** No adapter accepts the address of the store that the demo was given. */
public final class UnusableAddressException extends RuntimeException {
    UnusableAddressException(IllegalArgumentException refusal) {
        super(refusal.getMessage(), refusal);
    }
}
