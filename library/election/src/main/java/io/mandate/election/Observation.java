package io.mandate.election;

/**
 * @apiNote Kept for compatibility.
 * @since 0.0.1
 * @deprecated use {@link LeaderObservation}
 */
@Deprecated
public interface Observation extends AutoCloseable {
    @Override
    void close();
}
