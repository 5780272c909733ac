package io.mandate.guard.kafka;

import java.util.Optional;

/**
 * The producer id and producer epoch, which together identify one Kafka transaction. A transactional id keeps its
 * producer id until the epochs are used up, and the epoch grows by one with each transaction and each call of
 * {@code initTransactions}.
 */
record Epoch(long producerId, int number) {
    /** The last epoch that is certain to keep the producer id. Committing a later one gives the producer a new id. */
    private static final int NUMBER_MAX = Short.MAX_VALUE - 2;

    /** The epoch of the transaction after this one, unless the epochs of this id are used up. */
    Optional<Epoch> next() {
        return number < NUMBER_MAX ? Optional.of(new Epoch(producerId, number + 1)) : Optional.empty();
    }

    boolean precedes(Epoch other) {
        return producerId == other.producerId && number < other.number;
    }

    String encode() {
        return producerId + ":" + number;
    }

    /** Parses an epoch. The result is empty if the text is not what {@link #encode} returns. */
    static Optional<Epoch> decode(String text) {
        int colon = text.indexOf(':');
        try {
            return Optional.of(new Epoch(
                    Long.parseLong(text.substring(0, Math.max(0, colon))),
                    Integer.parseInt(text.substring(colon + 1))));
        } catch (NumberFormatException foreign) {
            return Optional.empty();
        }
    }
}
