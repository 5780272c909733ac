package io.mandate.spring.boot.internal.jobs;

import io.mandate.election.ScheduleBuilder;
import io.mandate.election.job.SessionGuard;
import io.mandate.spring.boot.LeaderScheduled;
import io.mandate.spring.boot.internal.checks.JobObserver;
import io.mandate.spring.boot.internal.jdbc.GuardReports;
import io.mandate.spring.boot.internal.jdbc.JobGuards;
import io.mandate.spring.boot.internal.jdbc.SessionGuards;
import io.mandate.spring.boot.internal.properties.JobSettings;
import io.micrometer.observation.ObservationRegistry;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;

/**
 * Supplies what all jobs of an application share: the defaults from {@link JobSettings}, the signal that the
 * application is ready, the observation registry and the database guards. Thread-safe.
 */
public final class JobDefaults implements ApplicationListener<ApplicationReadyEvent> {
    private final JobSettings properties;
    private final ApplicationContext context;
    private final CompletableFuture<Boolean> ready = new CompletableFuture<>();

    public JobDefaults(JobSettings properties, ApplicationContext context) {
        this.properties = properties;
        this.context = context;
    }

    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
        // Ignore the events of child contexts, which Spring also delivers to this listener.
        if (event.getApplicationContext() == context) {
            ready.complete(true);
        }
    }

    ObservationRegistry observations() {
        return context.getBeanProvider(ObservationRegistry.class).getIfUnique(() -> ObservationRegistry.NOOP);
    }

    JobGuards guards() {
        return context.getBeanProvider(JobGuards.class).getIfAvailable(() -> {
            throw new IllegalStateException("a job with a guard needs a database: add spring-boot-starter-jdbc or"
                    + " spring-boot-starter-data-jpa, or set guarded = false");
        });
    }

    /**
     * Returns the session guard; empty if the application has no database.
     *
     * @throws IllegalArgumentException if it has one that cannot be guarded
     */
    public Optional<SessionGuard> sessions() {
        return hasDatabase(context) ? Optional.of(guards().sessions()) : Optional.empty();
    }

    /** Returns the guard of a job that keeps its own transactions. */
    public JobGuard guardOf(boolean isGuarded, boolean lasts) {
        Optional<SessionGuard> sessions = isGuarded ? sessions() : Optional.empty();
        return sessions.<JobGuard>map(guard -> new JobGuard.Session(guard, lasts))
                .orElseGet(() -> new JobGuard.None(lasts));
    }

    /** Fails the startup if guarded work would fail or escape in each run. */
    public void checkGuard() {
        context.getBeanProvider(SessionGuards.class).ifAvailable(SessionGuards::checkAfterStartup);
    }

    public static boolean hasDatabase(ListableBeanFactory beans) {
        return BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, DataSource.class, true, false).length > 0;
    }

    public boolean areEnabled() {
        return properties.enabled();
    }

    GuardReports reports() {
        return context.getBean(GuardReports.class);
    }

    /** Shows a job to the actuator, and to the checks of a test. */
    void announce(String election, JobInvocation invocation) {
        JobDefinition job = invocation.job;
        reports().add(election, job.name(), invocation.report);
        context.getBeanProvider(JobObserver.class)
                .ifAvailable(observer -> observer.declared(
                        election,
                        job.name(),
                        invocation::runInCheck,
                        job.timing().policies(),
                        job.guard() instanceof JobGuard.Session));
    }

    public boolean spreads(LeaderScheduled annotation) {
        return annotation.spread() || properties.spread();
    }

    ScheduleBuilder applyTo(ScheduleBuilder job) {
        job.enabled(properties.enabled()).lateTolerance(properties.lateTolerance());
        Optional.ofNullable(properties.timeLimit()).ifPresent(job::timeLimit);
        job.failureMessagesKept(properties.failureMessagesKept());
        job.partitionsAtOnce(properties.partitionsAtOnce());
        return properties.waitForReady() ? job.notBefore(ready) : job;
    }
}
