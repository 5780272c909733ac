package io.mandate.guard.kafka;

/** The fence topic cannot be read for a known reason, which another attempt would not remove. */
final class UnreadableTopicException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String remedy;

    UnreadableTopicException(String reason, String remedy) {
        super(reason);
        this.remedy = remedy;
    }

    String remedy() {
        return remedy;
    }
}
