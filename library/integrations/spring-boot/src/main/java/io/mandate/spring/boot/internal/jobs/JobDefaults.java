package io.mandate.spring.boot.internal.jobs;

import io.mandate.election.ScheduleBuilder;
import io.mandate.election.job.SessionGuard;
import io.mandate.spring.boot.LeaderScheduled;
import io.mandate.spring.boot.internal.JobGuards;
import io.mandate.spring.boot.internal.JobSettings;
import io.mandate.spring.boot.internal.JobSettings.SessionGuarding;
import io.mandate.spring.boot.internal.sessions.Escapes;
import io.mandate.spring.boot.internal.sessions.GuardReports;
import io.micrometer.observation.ObservationRegistry;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;

/**
 * Supplies what all {@link LeaderScheduled} jobs of an application share: the defaults from {@link JobSettings}, the
 * signal that the application is ready, the observation registry and the database guards. Thread-safe.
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
                    + " spring-boot-starter-data-jpa, or run the job without a guard");
        });
    }

    /** Returns the session guard, if the job's annotation or the properties ask for it. */
    Optional<SessionGuard> sessionGuard(LeaderScheduled annotation) {
        if (!annotation.guarded()
                && !SessionGuarding.of(context.getEnvironment()).guarded()) {
            return Optional.empty();
        }
        return Optional.of(sessions());
    }

    /** Returns the session guard. It throws if the application has no database, or one that cannot be guarded. */
    public SessionGuard sessions() {
        return guards().sessions();
    }

    public boolean areEnabled() {
        return properties.enabled();
    }

    public GuardReports reports() {
        return context.getBean(GuardReports.class);
    }

    /** Warns of a method with {@code @LeaderOnly} or {@code @WithLock} if the properties seem to guard it. */
    public void warnIfLeftOut(Method method) {
        if (SessionGuarding.of(context.getEnvironment()).guarded()) {
            Escapes.warnIfScheduled(method);
        }
    }

    public boolean spreads(LeaderScheduled annotation) {
        return annotation.spread() || properties.spread();
    }

    public ScheduleBuilder applyTo(ScheduleBuilder job) {
        job.enabled(properties.enabled()).lateTolerance(properties.lateTolerance());
        Optional.ofNullable(properties.timeLimit()).ifPresent(job::timeLimit);
        job.failureMessagesKept(properties.failureMessagesKept());
        Optional.ofNullable(properties.partitionsAtOnce()).ifPresent(job::partitionsAtOnce);
        return properties.waitForReady() ? job.notBefore(ready) : job;
    }
}
