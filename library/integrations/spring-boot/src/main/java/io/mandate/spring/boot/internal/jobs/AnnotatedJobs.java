package io.mandate.spring.boot.internal.jobs;

import io.mandate.election.Schedule;
import io.mandate.election.job.JobPartition;
import io.mandate.election.job.Pieces;
import io.mandate.spring.boot.GuardedJob;
import io.mandate.spring.boot.LeaderScheduled;
import io.mandate.spring.boot.internal.annotations.AnnotationTexts;
import io.mandate.spring.boot.internal.annotations.JobNames;
import io.mandate.spring.boot.internal.checks.JobObserver.Policies;
import io.mandate.spring.boot.internal.jdbc.JobGuards;
import java.lang.reflect.Method;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** Reads the job that a {@link LeaderScheduled} or {@link GuardedJob} method declares. */
public record AnnotatedJobs(AnnotationTexts texts, JobDefaults defaults) {
    /** Returns the method's job; empty if its schedule is "-", which disables it. */
    public Optional<JobDefinition> define(String beanName, Object bean, Method method, LeaderScheduled annotation) {
        GuardedJob once = AnnotatedElementUtils.findMergedAnnotation(method, GuardedJob.class);
        String origin =
                (once == null ? "@LeaderScheduled on " : "@GuardedJob on ") + ClassUtils.getQualifiedMethodName(method);
        try {
            String name = annotation.name().isEmpty()
                    ? JobNames.of(beanName, method.getName())
                    : texts.resolve(annotation.name());
            return schedule(annotation).map(schedule -> {
                JobGuard guard = once == null
                        ? defaults.guardOf(annotation.guarded(), false)
                        : transactionGuard(name, bean, method, once);
                JobMethod body = new JobMethod(bean, method, guard, defaults.observations());
                if (new JobPartition(name, 0, annotation.partitions()).count() > 1) {
                    body.requirePartitionable();
                }
                JobThreads threads = once == null ? body::observe : body::observeInOwnPool;
                return new JobDefinition(name, origin, timing(annotation, schedule), threads, guard, body);
            });
        } catch (IllegalArgumentException | IllegalStateException | DateTimeException refused) {
            throw JobDefinition.refused(origin, refused);
        }
    }

    private JobGuard transactionGuard(String name, Object bean, Method method, GuardedJob annotation) {
        ExactlyOnceRules.require(
                name,
                bean,
                method,
                annotation,
                texts.resolve(annotation.fixedDelay()).isBlank());
        JobGuards guards = defaults.guards();
        return new JobGuard.Transaction(
                guards.of(name, bean, method, texts.resolve(annotation.transactionManager())),
                List.of(method.getParameterTypes()).contains(Pieces.class),
                () -> guards.ownerOf(name));
    }

    private JobDefinition.Timing timing(LeaderScheduled annotation, Schedule schedule) {
        Policies policies = new Policies(
                annotation.missedRuns(), annotation.failedRuns(), annotation.attemptsMax(), annotation.partitions());
        return new JobDefinition.Timing(() -> schedule, policies, defaults.spreads(annotation), job -> {
            texts.duration("lateTolerance", annotation.lateTolerance()).ifPresent(job::lateTolerance);
            texts.duration("timeLimit", annotation.timeLimit()).ifPresent(job::timeLimit);
            texts.duration("initialDelay", annotation.initialDelay()).ifPresent(job::initialDelay);
        });
    }

    private Optional<Schedule> schedule(LeaderScheduled annotation) {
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
        // Spring expands its macros. Mandate's rule for clock changes then applies instead of Spring's.
        return Optional.of(Schedule.cron(
                CronExpression.isValidExpression(cron)
                        ? CronExpression.parse(cron).toString()
                        : cron,
                zone));
    }
}
