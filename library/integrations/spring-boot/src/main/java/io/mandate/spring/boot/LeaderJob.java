package io.mandate.spring.boot;

import io.mandate.election.Election;
import io.mandate.election.LeaderSchedule;
import io.mandate.election.Schedule;
import io.mandate.election.Term;
import io.mandate.election.spi.Frameworks;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/** A {@link LeaderScheduled} method of a bean. */
record LeaderJob(String name, Schedule schedule, LeaderScheduled annotation, Object bean, Method method) {
    /** The next slot of an expression that has no more. */
    private static final Duration NEVER = Schedule.PERIOD_MAX;

    /** Empty for a job that is turned off. */
    static Optional<LeaderJob> of(
            String beanName,
            Object bean,
            Method method,
            LeaderScheduled annotation,
            UnaryOperator<String> placeholders) {
        try {
            if (placeholders.apply(annotation.cron()).equals(Scheduled.CRON_DISABLED)) {
                return Optional.empty();
            }
            requireSignature(method);
            Method throughProxy = AopUtils.selectInvocableMethod(method, bean.getClass());
            ReflectionUtils.makeAccessible(throughProxy);
            String name = annotation.name().isEmpty()
                    ? beanName + "." + method.getName()
                    : placeholders.apply(annotation.name());
            return Optional.of(new LeaderJob(name, schedule(annotation, placeholders), annotation, bean, throughProxy));
        } catch (IllegalArgumentException | IllegalStateException | DateTimeException refused) {
            throw wrong(method, refused);
        }
    }

    private static MandateConfigurationException wrong(Method method, RuntimeException refused) {
        return new MandateConfigurationException(
                refused, "Correct @LeaderScheduled on " + ClassUtils.getQualifiedMethodName(method) + ".");
    }

    private static void requireSignature(Method method) {
        if (method.getReturnType() != void.class
                || !Set.of(Term.class, Instant.class).containsAll(List.of(method.getParameterTypes()))) {
            throw new IllegalArgumentException("a job returns nothing, and takes at most a Term and an Instant");
        }
        if (Stream.of(Scheduled.class, Async.class)
                .anyMatch(other -> AnnotatedElementUtils.hasAnnotation(method, other))) {
            throw new IllegalArgumentException("with @Scheduled or @Async a job would also run outside of its term");
        }
    }

    private static Schedule schedule(LeaderScheduled annotation, UnaryOperator<String> placeholders) {
        String cron = placeholders.apply(annotation.cron());
        String rate = placeholders.apply(annotation.fixedRate());
        String delay = placeholders.apply(annotation.fixedDelay());
        if (Stream.of(cron, rate, delay).filter(StringUtils::hasLength).count() != 1) {
            throw new IllegalArgumentException("a job has exactly one of cron, fixedRate and fixedDelay");
        }
        if (cron.isEmpty()) {
            return rate.isEmpty()
                    ? Schedule.fixedDelay(DurationStyle.detectAndParse(delay))
                    : Schedule.fixedRate(DurationStyle.detectAndParse(rate));
        }
        String zone = placeholders.apply(annotation.zone());
        return cron(CronExpression.parse(cron), zone.isEmpty() ? ZoneId.systemDefault() : ZoneId.of(zone));
    }

    private static Schedule cron(CronExpression expression, ZoneId zone) {
        if (expression.next(ZonedDateTime.now(zone)) == null) {
            throw new IllegalArgumentException("no day matches '" + expression + "'");
        }
        return Frameworks.schedule(slot -> {
            ZonedDateTime next = expression.next(slot.atZone(zone));
            return next == null ? slot.plus(NEVER) : next.toInstant();
        });
    }

    LeaderSchedule startIn(Election election) {
        try {
            return election.schedule(schedule)
                    .name(name)
                    .missedRuns(annotation.missedRuns())
                    .failedRuns(annotation.failedRuns())
                    .start(this::run);
        } catch (IllegalArgumentException | IllegalStateException refused) {
            throw wrong(method, refused);
        }
    }

    private void run(Term term, Instant slot) throws Exception {
        Object[] arguments = Stream.of(method.getParameterTypes())
                .map(type -> type == Term.class ? term : slot)
                .toArray();
        CurrentTerm current = CurrentTerm.enter(term);
        try {
            method.invoke(bean, arguments);
        } catch (InvocationTargetException failed) {
            ReflectionUtils.rethrowException(failed.getTargetException());
        } finally {
            current.leave();
        }
    }
}
