package io.mandate.bench.harness;

/**
 * One of the concurrent clients of a {@link ClosedLoop}: it sends an operation only after the previous one has ended.
 */
public interface LoadClient {

    /**
     * Sends one operation and returns at once. Exactly one method of {@code callback} is called for it, by any thread.
     */
    void issue(Callback callback);

    /** Receives the result of an operation. */
    interface Callback {
        void succeeded();

        void failed(String reason);
    }
}
