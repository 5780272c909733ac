package io.mandate.spring.boot.internal.kept;

import io.mandate.election.FailedRuns;
import io.mandate.election.MissedRuns;
import io.mandate.election.Schedule;
import io.mandate.election.spi.retry.LogText;
import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.spring.boot.internal.JobObserver;
import io.mandate.spring.boot.internal.calls.Calls;
import io.mandate.spring.boot.internal.jobs.JobDefaults;
import io.mandate.spring.boot.internal.sessions.GuardReports;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;

/**
 * Makes jobs of the tasks that Spring's scheduler is asked for, and knows the tasks that were wrapped in code.
 * Thread-safe.
 */
public final class KeptJobs implements ApplicationListener<ContextClosedEvent>, Ordered {
    private static final Logger LOG = LoggerFactory.getLogger(KeptJobs.class);

    private final ApplicationContext context;
    private final JobDefaults defaults;
    private final Function<String, ElectionJobs> elections;

    /** The wrappers by their text, which is all that shows through Spring's own wrapper of a task. */
    private final Map<String, KeptTask> wrapped = new ConcurrentHashMap<>();

    private volatile boolean isClosing;

    /** @param elections finds an election by the text that an annotation has */
    public KeptJobs(ApplicationContext context, JobDefaults defaults, Function<String, ElectionJobs> elections) {
        this.context = context;
        this.defaults = defaults;
        this.elections = elections;
    }

    /** Declares a task that is registered in code, and returns the text that its wrapper must have. */
    public String declare(String election, String name) {
        String text = name + " on the leader of " + elections.apply(election).election;
        wrapped.put(text, new KeptTask(election, name, null));
        return text;
    }

    Optional<KeptTask> wrappedIn(Runnable task) {
        return wrapped.isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(task.toString()).map(wrapped::get);
    }

    ScheduledFuture<?> add(KeptTask declared, Runnable task, SpringTrigger trigger, SchedulerThreads threads) {
        threads.resolve();
        ElectionJobs jobs = elections.apply(declared.election());
        Method method = declared.method();
        trigger.period()
                .filter(period -> period.compareTo(Schedule.PERIOD_MIN) < 0)
                .ifPresent(period -> LOG.warn(
                        "job-period-too-short job={} period={} consequence=\"its runs begin at least {} ms apart\""
                                + " remedy=\"{}\"",
                        LogText.word(declared.name()),
                        period,
                        Schedule.PERIOD_MIN.toMillis(),
                        "choose a longer period, or loop within the run"));
        try {
            if (method == null && !jobs.free(declared.name())) {
                throw new IllegalArgumentException(
                        "two tasks are scheduled with this name: give each its own, or cancel the older one first");
            }
            KeptRuns runs = new KeptRuns(
                    task,
                    method != null && Calls.isDeferred(method),
                    defaults.sessions(),
                    defaults.reports().create(GuardReports.Form.SESSION));
            KeptJob job = jobs.add(
                    declared.name(),
                    name -> new KeptJob(name, trigger, runs, run -> submit(threads, run), defaults::applyTo));
            defaults.reports().add(jobs.election, job.name, runs.report());
            context.getBeanProvider(JobObserver.class)
                    .ifAvailable(observer -> observer.declared(
                            jobs.election,
                            job.name,
                            runs::inCheck,
                            new JobObserver.Policies(MissedRuns.SKIP, FailedRuns.NEXT_SLOT, Integer.MAX_VALUE, 1),
                            true));
            return job;
        } catch (IllegalArgumentException | IllegalStateException refused) {
            throw new MandateConfigurationException(
                    refused, "Correct the job '" + declared.name() + "', or the properties mandate.jobs.*.");
        }
    }

    /** A run that a closing scheduler rejects waits until the election is left, so the next leader runs its slot. */
    private void submit(SchedulerThreads threads, Runnable run) {
        try {
            threads.execute(run);
        } catch (RejectedExecutionException rejected) {
            if (!isClosing) {
                throw rejected;
            }
        }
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
