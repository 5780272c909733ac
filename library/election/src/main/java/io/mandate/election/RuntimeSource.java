package io.mandate.election;

/**
 * A process in virtual time, as the deprecated methods {@code scheduler} of the builders take it.
 *
 * @apiNote Kept for compatibility.
 * @deprecated use the methods {@code election} and {@code workload} of the test kit's {@code VirtualScheduler}
 */
@Deprecated
public interface RuntimeSource {
    /** Returns the runtime that uses this process' loop and clocks. The seed of the first call applies to all calls. */
    ElectionRuntime electionRuntime(long seed);
}
