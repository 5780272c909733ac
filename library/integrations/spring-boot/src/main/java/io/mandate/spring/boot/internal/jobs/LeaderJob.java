package io.mandate.spring.boot.internal.jobs;

import io.mandate.election.Election;
import io.mandate.election.LeaderSchedule;
import io.mandate.election.Schedule;
import io.mandate.election.ScheduleBuilder;
import io.mandate.election.job.GuardedRuns;
import io.mandate.election.job.JobPartition;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.store.LeaseStore;
import io.mandate.spring.boot.GuardedJob;
import io.mandate.spring.boot.LeaderScheduled;
import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.spring.boot.internal.annotations.AnnotationTexts;
import java.lang.reflect.Method;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** A {@link LeaderScheduled} method of a bean, with the schedule that its annotation describes. */
public record LeaderJob(
        String name,
        Method method,
        JobMethod work,
        LeaderScheduled annotation,
        Schedule schedule,
        AnnotationTexts texts,
        JobDefaults defaults) {
    /** Creates the job for an annotated method. The result is empty if its schedule is "-", which disables it. */
    public static Optional<LeaderJob> of(
            String beanName,
            Object bean,
            Method method,
            LeaderScheduled annotation,
            AnnotationTexts texts,
            JobDefaults defaults) {
        try {
            String name =
                    annotation.name().isEmpty() ? beanName + "." + method.getName() : texts.resolve(annotation.name());
            return schedule(annotation, texts)
                    .map(schedule -> new LeaderJob(
                            name,
                            method,
                            work(name, bean, method, annotation, texts, defaults),
                            annotation,
                            schedule,
                            texts,
                            defaults));
        } catch (IllegalArgumentException | IllegalStateException | DateTimeException refused) {
            throw wrong(method, refused);
        }
    }

    private static JobMethod work(
            String name,
            Object bean,
            Method method,
            LeaderScheduled annotation,
            AnnotationTexts texts,
            JobDefaults defaults) {
        Supplier<GuardedRuns> once = guarded(name, bean, method, texts, defaults);
        SessionGuard asItIs = once == null ? defaults.sessionGuard(annotation).orElse(null) : null;
        JobMethod work = new JobMethod(bean, method, defaults.observations(), defaults.reports(), once, asItIs);
        if (new JobPartition(name, 0, annotation.partitions()).count() > 1) {
            work.requirePartitionable();
        }
        return work;
    }

    /** Returns the supplier of the guard for a {@link GuardedJob}, or null if the method lacks that annotation. */
    private static @Nullable Supplier<GuardedRuns> guarded(
            String name, Object bean, Method method, AnnotationTexts texts, JobDefaults defaults) {
        GuardedJob guarded = AnnotatedElementUtils.findMergedAnnotation(method, GuardedJob.class);
        if (guarded == null) {
            return null;
        }
        if (method.isAnnotationPresent(LeaderScheduled.class)) {
            throw new IllegalArgumentException("@GuardedJob has the schedule, so remove @LeaderScheduled");
        }
        return defaults.guards().of(name, bean, method, texts.resolve(guarded.transactionManager()));
    }

    private static MandateConfigurationException wrong(Method method, RuntimeException refused) {
        boolean isGuarded = AnnotatedElementUtils.hasAnnotation(method, GuardedJob.class);
        return new MandateConfigurationException(
                refused,
                "Correct " + (isGuarded ? "@GuardedJob" : "@LeaderScheduled") + " on "
                        + ClassUtils.getQualifiedMethodName(method) + ", or the properties mandate.jobs.*.");
    }

    private static Optional<Schedule> schedule(LeaderScheduled annotation, AnnotationTexts texts) {
        String cron = texts.resolve(annotation.cron()).strip();
        if (cron.equals(Scheduled.CRON_DISABLED)) {
            return Optional.empty();
        }
        String rate = texts.resolve(annotation.fixedRate()).strip();
        String delay = texts.resolve(annotation.fixedDelay()).strip();
        if (Stream.of(cron, rate, delay).filter(StringUtils::hasLength).count() != 1) {
            throw new IllegalArgumentException("a job has exactly one of cron, fixedRate and fixedDelay");
        }
        if ((rate + delay).equals(Scheduled.CRON_DISABLED)) {
            return Optional.empty();
        } else if (!rate.isEmpty()) {
            return Optional.of(Schedule.fixedRate(AnnotationTexts.parse("fixedRate", rate)));
        } else if (!delay.isEmpty()) {
            return Optional.of(Schedule.fixedDelay(AnnotationTexts.parse("fixedDelay", delay)));
        }
        String zoneName = texts.resolve(annotation.zone()).strip();
        ZoneId zone = zoneName.isEmpty() ? ZoneId.systemDefault() : ZoneId.of(zoneName);
        return Optional.of(
                CronExpression.isValidExpression(cron)
                        ? cron(CronExpression.parse(cron), zone)
                        : Schedule.cron(cron, zone));
    }

    /**
     * Converts Spring's cron expression, whose macros are already expanded, into a Mandate schedule. Mandate's rule for
     * clock changes then applies instead of Spring's.
     */
    private static Schedule cron(CronExpression expression, ZoneId zone) {
        return Schedule.cron(expression.toString(), zone);
    }

    public boolean isEnabled() {
        return defaults.areEnabled();
    }

    /** Whether the job runs only while this instance leads the election that the annotation names. */
    public boolean needsThisElection() {
        return isEnabled() && !defaults.spreads(annotation) && annotation.partitions() == 1;
    }

    /**
     * Throws if this is a {@link GuardedJob} that is assigned to a different election than the one in which it has
     * committed earlier runs.
     */
    public void requireOwner(LeaseStore store, String election, Set<String> joined) {
        try {
            if (isEnabled() && work.countsOnce()) {
                defaults.guards().ownerOf(name).ifPresent(owner -> owner.requireAdmits(store, election, joined));
            }
        } catch (IllegalStateException refused) {
            throw wrong(method, refused);
        }
    }

    public LeaderSchedule startIn(Election election) {
        try {
            ScheduleBuilder job = defaults.applyTo(election.schedule(schedule))
                    .name(name)
                    .spread(defaults.spreads(annotation))
                    .partitions(annotation.partitions())
                    .missedRuns(annotation.missedRuns())
                    .failedRuns(annotation.failedRuns())
                    .attemptsMax(annotation.attemptsMax());
            texts.duration("lateTolerance", annotation.lateTolerance()).ifPresent(job::lateTolerance);
            texts.duration("timeLimit", annotation.timeLimit()).ifPresent(job::timeLimit);
            texts.duration("initialDelay", annotation.initialDelay()).ifPresent(job::initialDelay);
            return job.startRuns(work);
        } catch (IllegalArgumentException | IllegalStateException refused) {
            throw wrong(method, refused);
        }
    }
}
