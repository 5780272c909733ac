package io.mandate.election;

/** The deprecated methods of {@link ElectionBuilder}. */
abstract class ElectionBuilderForwards {
    abstract ElectionBuilder releaseWhenDrainTimesOut();

    abstract ElectionBuilder shutdownHook(boolean enabled);

    abstract ElectionBuilder runtime(ElectionRuntime runtime);

    /** @deprecated use {@link ElectionBuilder#releaseWhenDrainTimesOut} */
    @Deprecated
    public ElectionBuilder releaseOverdue() {
        return releaseWhenDrainTimesOut();
    }

    /** @deprecated use {@link ElectionBuilder#shutdownHook} with false */
    @Deprecated
    public ElectionBuilder closedByCallerAtShutdown() {
        return shutdownHook(false);
    }

    /** @deprecated begin with {@code process.election(store, seed)} of the test kit's {@code VirtualScheduler} */
    @Deprecated
    public ElectionBuilder scheduler(RuntimeSource process, long seed) {
        return runtime(process.electionRuntime(seed));
    }
}
