package io.mandate.election;

/** @deprecated use {@link LeaderObservation} */
@Deprecated
public interface Observation extends AutoCloseable {
    @Override
    void close();
}
