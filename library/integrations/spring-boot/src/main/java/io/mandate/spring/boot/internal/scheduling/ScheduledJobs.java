package io.mandate.spring.boot.internal.scheduling;

import io.mandate.election.FailedRuns;
import io.mandate.election.MissedRuns;
import io.mandate.election.Schedule;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.FrameworkJobs;
import io.mandate.election.spi.retry.LogText;
import io.mandate.spring.boot.LeaderTasks;
import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidate;
import io.mandate.spring.boot.internal.checks.JobObserver.Policies;
import io.mandate.spring.boot.internal.jobs.JobDefaults;
import io.mandate.spring.boot.internal.jobs.JobDefinition;
import io.mandate.spring.boot.internal.jobs.JobGuard;
import io.mandate.spring.boot.internal.jobs.JobRegistry;
import java.time.ZoneId;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;
import org.springframework.scheduling.TaskScheduler;

/**
 * Defines a job for each declared task that Spring's scheduler is asked for, and wraps the tasks in code. Thread-safe.
 */
public final class ScheduledJobs implements ApplicationListener<ContextClosedEvent>, Ordered {
    private static final Logger LOG = LoggerFactory.getLogger(ScheduledJobs.class);

    private static final Policies AS_IN_SPRING =
            new Policies(MissedRuns.SKIP, FailedRuns.NEXT_SLOT, Integer.MAX_VALUE, 1);

    private final ApplicationContext context;
    private final JobDefaults defaults;
    private final Function<String, ApplicationCandidate> candidates;

    /** The threads of each scheduler, by the qualifier that its tasks have. */
    private final Map<String, FrameworkJobs.Threads> threads = new ConcurrentHashMap<>();

    private volatile boolean isClosing;

    /** @param candidates finds a candidate by the text that an annotation has for its election */
    public ScheduledJobs(
            ApplicationContext context, JobDefaults defaults, Function<String, ApplicationCandidate> candidates) {
        this.context = context;
        this.defaults = defaults;
        this.candidates = candidates;
    }

    /** As {@link LeaderTasks#guarded(String, String, Runnable)}. */
    public Runnable guarded(String election, String name, Runnable task) {
        Objects.requireNonNull(task, "task");
        Optional<SessionGuard> guard;
        try {
            guard = defaults.sessions();
        } catch (IllegalArgumentException | IllegalStateException refused) {
            throw new MandateConfigurationException(
                    refused,
                    "Correct that for the task '" + name + "', and inject LeaderTasks by a field or a parameter.");
        }
        DeclaredTask declared = DeclaredTask.inCode(election, Objects.requireNonNull(name, "name"), task);
        return new LeaderTask(declared, candidates.apply(election), guard, task);
    }

    /**
     * Returns the future by which Spring cancels the job.
     *
     * @param times makes the trigger for the zone of the scheduler's clock
     */
    ScheduledFuture<?> add(
            DeclaredTask declared,
            Runnable task,
            Function<ZoneId, SpringTrigger> times,
            TaskScheduler springs,
            boolean hasFixedDelay) {
        SchedulerThreads scheduler = new SchedulerThreads(springs, declared, task, hasFixedDelay, () -> isClosing);
        SpringTrigger trigger = times.apply(scheduler.resolve());
        String name = declared.name();
        warnIfTooOften(name, trigger);
        String origin = "the job '" + name + "'";
        JobGuard guard;
        try {
            guard = defaults.guardOf(declared.isGuarded(), true);
        } catch (IllegalArgumentException | IllegalStateException refused) {
            throw JobDefinition.refused(origin, refused);
        }
        JobRegistry jobs = candidates.apply(declared.election()).jobs();
        if (jobs.named(name).map(JobDefinition::threads).orElse(null) instanceof ScheduledJob older) {
            older.giveWayTo(declared);
        }
        FrameworkJobs.Threads shared =
                threads.computeIfAbsent(scheduler.qualifier(), first -> new FrameworkJobs.Threads());
        ScheduledJob job = new ScheduledJob(declared, trigger, scheduler, shared, () -> jobs.scheduleOf(name));
        JobDefinition.Timing timing =
                new JobDefinition.Timing(() -> trigger.schedule(this::runVirtually), AS_IN_SPRING, false, limits -> {});
        jobs.add(new JobDefinition(name, origin, timing, job, guard, (run, pieces) -> task.run()), defaults);
        var _ = job.whenComplete((none, cancelled) -> jobs.remove(name));
        return job;
    }

    /** The work of a job is on Spring's threads, so that many jobs can be due without a platform thread each. */
    private void runVirtually(Runnable task) {
        Thread thread = Thread.ofVirtual().name("mandate-job").unstarted(task);
        thread.setContextClassLoader(context.getClassLoader());
        thread.start();
    }

    private static void warnIfTooOften(String name, SpringTrigger trigger) {
        trigger.period()
                .filter(period -> period.compareTo(Schedule.PERIOD_MIN) < 0)
                .ifPresent(period -> LOG.warn(
                        "job-period-too-short job={} period={} consequence=\"its runs begin at least {} ms apart\""
                                + " remedy=\"{}\"",
                        LogText.word(name),
                        period,
                        Schedule.PERIOD_MIN.toMillis(),
                        "choose a longer period, or loop within the run"));
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        isClosing |= event.getApplicationContext() == context;
    }

    /** Comes before the schedulers, which shut down at the same event. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
