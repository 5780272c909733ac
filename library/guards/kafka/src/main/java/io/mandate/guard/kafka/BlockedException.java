package io.mandate.guard.kafka;

/**
 * Thrown when the Kafka guard cannot write for a known reason that an immediate retry will not fix, such as a missing
 * fence topic or a hanging transaction. It carries the remedy for the operator.
 */
final class BlockedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String remedy;

    BlockedException(String reason, String remedy) {
        super(reason);
        this.remedy = remedy;
    }

    String remedy() {
        return remedy;
    }
}
