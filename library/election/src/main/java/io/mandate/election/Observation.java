package io.mandate.election;

/**
 * @apiNote Kept for compatibility.
 * @deprecated use {@link LeaderObservation}
 */
@Deprecated
public interface Observation extends AutoCloseable {
    @Override
    void close();
}
