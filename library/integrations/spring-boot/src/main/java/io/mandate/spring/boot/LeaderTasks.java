package io.mandate.spring.boot;

/**
 * A bean that does for a task of a {@code SchedulingConfigurer} what {@link LeaderOnly#guarded} does for a
 * {@code @Scheduled} method:
 *
 * <pre>{@code
 * registrar.addCronTask(leader.guarded("archive", orders::archiveOld), "0 0 3 * * *");
 * }</pre>
 *
 * <p>Inject it by a field or a parameter, because the starter looks for that before it creates the data sources. The
 * bean is thread-safe.
 *
 * @apiNote For applications with jobs.
 */
public interface LeaderTasks {
    /** Calls {@link #guarded(String, String, Runnable)} for the default election. */
    default Runnable guarded(String name, Runnable task) {
        return guarded("", name, task);
    }

    /**
     * Wraps a task so that it runs only on the leader, under the session guard. It is a job if you give the wrapper
     * itself to Spring's {@code ScheduledTaskRegistrar}. Called in any other way, as by a {@code TaskScheduler} to
     * which you have given it, it is skipped unless this instance leads, so a hand-over can lose or repeat a run.
     *
     * @param name the job's name, which must be the same on all instances
     * @throws MandateConfigurationException if a data source cannot be guarded
     */
    Runnable guarded(String election, String name, Runnable task);
}
