package io.mandate.spring.boot.generated;

import static java.util.stream.Collectors.joining;

import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** The source of an application with scheduled methods and tasks, and what Spring's documentation says of its jobs. */
final class GeneratedApplication {
    /** The number of runs of a job that repeats for as long as the test lasts. */
    static final int ENDLESS = 1_000_000;

    /** The job whose run the test holds. It has the default scheduler. */
    static final String HELD = "held";

    private static final String SOURCE = """
            import static java.util.concurrent.TimeUnit.*;
            import io.mandate.spring.boot.*;
            import io.mandate.spring.boot.generated.Probe;
            import java.time.*;
            import java.util.concurrent.*;
            import org.springframework.beans.factory.annotation.*;
            import org.springframework.boot.task.*;
            import org.springframework.context.annotation.*;
            import org.springframework.scheduling.annotation.*;
            import org.springframework.scheduling.concurrent.*;
            import org.springframework.scheduling.config.*;
            import org.springframework.scheduling.support.*;

            @EnableScheduling
            @Import(Shop.Jobs.class)
            public class Shop implements SchedulingConfigurer {
                @Autowired Probe probe;
                %s
                public void configureTasks(ScheduledTaskRegistrar tasks) {
                    %s
                }
                public static class Jobs {
                    @Autowired Probe probe;
                    %s
                }
            }
            """;

    enum Scheduler {
        DEFAULT,
        POOL,
        EXECUTOR_BEAN,
        SIMPLE_ASYNC,
        TWO_NAMED,
        SET_IN_CODE,
        NONE
    }

    /**
     * @param waitsForHeld whether the job needs the thread of {@link #HELD}
     * @param reports the kinds of facts that its runs must cause in a {@link Probe}
     */
    record Job(String name, int runs, boolean waitsForHeld, List<String> reports) {}

    /** The attributes of a {@code @Scheduled}, or a call of the registrar. */
    private record Timing(int runs, String text) {
        boolean hasFixedDelay() {
            return text.contains("ixedDelay");
        }
    }

    final Scheduler scheduler;
    final List<Job> jobs = new ArrayList<>();
    final List<String> properties = new ArrayList<>(List.of("period=120", "off=-"));

    private final SplittableRandom random;
    private final boolean hasHandler;
    private final boolean isObserved;
    private final Timing held;
    private final List<String> beans = new ArrayList<>();
    private final List<String> tasks = new ArrayList<>();
    private final List<String> methods = new ArrayList<>();

    /** The time in a zone that is not the machine's, and in which the hour has 50 minutes left. */
    private final OffsetDateTime there;

    GeneratedApplication(int seed) {
        OffsetDateTime now = OffsetDateTime.now(ZoneId.systemDefault());
        Duration shift =
                Duration.ofHours(now.getOffset().getTotalSeconds() > 0 ? -6 : 6).plusMinutes(10L - now.getMinute());
        there = now.withOffsetSameInstant(
                ZoneOffset.ofTotalSeconds(now.getOffset().getTotalSeconds() + (int) shift.toSeconds()));
        random = new SplittableRandom(seed);
        scheduler = Scheduler.values()[seed % Scheduler.values().length];
        hasHandler = random.nextInt(4) > 0
                && !List.of(Scheduler.EXECUTOR_BEAN, Scheduler.NONE).contains(scheduler);
        isObserved = random.nextInt(4) > 0;
        addScheduler();
        held = draw(attributes().filter(timing -> timing.runs() == ENDLESS));
        methods.add("@Scheduled(%s) LINE void held() { probe.run(\"held\", null); }".formatted(held.text()));
        jobs.add(new Job(HELD, ENDLESS, false, List.of("ran")));
        for (int number = 0; number < 8; number++) {
            addMethod("method" + number);
        }
        for (int number = 0; number < 3; number++) {
            addTask("task" + number);
        }
        if (random.nextInt(8) == 0) {
            methods.add("@Scheduled(initialDelay = 0) LINE reactor.core.publisher.Mono<Void> consume() {"
                    + " return probe.endlessStream(\"consume\"); }");
            jobs.add(new Job("consume", 1, true, List.of("ran")));
        }
    }

    String source(boolean isKept) {
        String members = String.join("\n    ", beans) + (isKept ? "\n    @Autowired LeaderTasks leader;" : "");
        return SOURCE.formatted(members, String.join("\n        ", tasks), String.join("\n        ", methods))
                .replace("LINE", isKept ? "@LeaderOnly" : "")
                .replaceAll("WRAPPED\\((\"\\w+\"), ", isKept ? "leader.guarded($1, " : "(");
    }

    private void addScheduler() {
        String settings = (hasHandler ? "it.setErrorHandler(probe::handle); " : "")
                + (random.nextInt(4) > 0 ? "it.setTaskDecorator(probe::decorate); " : "");
        boolean awaitsTermination = random.nextBoolean();
        String pool = "@Bean ThreadPoolTaskScheduler %s() { var it = new ThreadPoolTaskScheduler(); %s return it; }";
        switch (scheduler) {
            case DEFAULT, POOL -> {
                beans.add("@Bean ThreadPoolTaskSchedulerCustomizer settings() { return it -> { %s}; }"
                        .formatted(settings));
                properties.add("spring.task.scheduling.pool.size=" + (scheduler == Scheduler.POOL ? 4 : 1));
                if (awaitsTermination) {
                    properties.add("spring.task.scheduling.shutdown.await-termination=true");
                    properties.add("spring.task.scheduling.shutdown.await-termination-period=30s");
                }
            }
            case EXECUTOR_BEAN ->
                beans.add("@Bean(destroyMethod = \"%s\") ScheduledExecutorService timer() { return %s; }"
                        .formatted(
                                awaitsTermination ? "shutdown" : "shutdownNow",
                                "Executors.newScheduledThreadPool(1, new CustomizableThreadFactory(\"timer-\"))"));
            case SIMPLE_ASYNC ->
                beans.add(pool.replace("ThreadPool", "SimpleAsync")
                        .formatted(
                                "async",
                                settings + (awaitsTermination ? "it.setTaskTerminationTimeout(30_000);" : "")));
            case TWO_NAMED, SET_IN_CODE -> {
                beans.add(pool.formatted("taskScheduler", settings));
                beans.add(pool.formatted("other", settings));
            }
            case NONE -> {}
        }
        if (scheduler == Scheduler.SET_IN_CODE) {
            beans.set(1, "@Autowired org.springframework.beans.factory.BeanFactory beans;\n    " + beans.get(1));
            tasks.add("tasks.setScheduler(beans.getBean(\"other\"));");
        }
        if (isObserved) {
            tasks.add("tasks.setObservationRegistry(probe.observations());");
        }
    }

    /**
     * Beside a schedule that repeats, a method has only schedules that are never due, so each run can be accounted for.
     */
    private void addMethod(String name) {
        Timing first = draw(attributes());
        List<Timing> timings = new ArrayList<>(List.of(first));
        while (random.nextInt(3) == 0) {
            Timing further = draw(attributes().filter(timing -> timing.runs() <= (first.runs() == ENDLESS ? 0 : 1)));
            int index = random.nextInt(timings.size() + 1);
            // Spring counts equal annotations once.
            if (!timings.contains(further)) {
                timings.add(index, further);
            }
        }
        boolean hasOther = scheduler == Scheduler.TWO_NAMED && random.nextBoolean();
        boolean isReactive = random.nextInt(4) == 0;
        String failure = oneOf(
                "null",
                "null",
                "new IllegalStateException(NAME)",
                "new java.io.IOException(NAME)",
                "new AssertionError(NAME)");
        String body = isReactive
                ? "reactor.core.publisher.Mono<Long> %s() { return probe.stream(NAME, %s); }"
                : "void %s() { probe.run(NAME, %s); }";
        methods.add(timings.stream()
                        .map(timing -> "@Scheduled(" + timing.text() + (hasOther ? ", scheduler = \"other\") " : ") "))
                        .collect(joining())
                + "LINE "
                + (random.nextInt(30) == 0 ? "private " : oneOf("", "public "))
                + body.formatted(name, failure).replace("NAME", '"' + name + '"'));
        List<String> reports = new ArrayList<>(List.of("ran"));
        if (isObserved) {
            reports.add("observed");
        }
        if (hasHandler && !isReactive && !failure.equals("null")) {
            reports.add("handled");
        }
        jobs.add(new Job(
                name, timings.stream().mapToInt(Timing::runs).sum(), !hasOther && waitsForHeld(first), reports));
    }

    private void addTask(String name) {
        Timing timing = draw(registrations());
        boolean fails = random.nextInt(3) == 0;
        String task = "WRAPPED(NAME, () -> probe.run(NAME, %s))"
                .formatted(fails ? "new IllegalStateException(NAME)" : "null");
        tasks.add("tasks." + timing.text().replace("TASK", task).replace("NAME", '"' + name + '"') + ";");
        jobs.add(new Job(
                name,
                timing.runs(),
                waitsForHeld(timing),
                fails && hasHandler ? List.of("ran", "handled") : List.of("ran")));
    }

    /** A {@code SimpleAsyncTaskScheduler} has one thread for all fixed delays, and a new one for each other run. */
    private boolean waitsForHeld(Timing timing) {
        return scheduler == Scheduler.SIMPLE_ASYNC
                ? timing.hasFixedDelay() && held.hasFixedDelay()
                : scheduler != Scheduler.POOL;
    }

    private Stream<Timing> attributes() {
        String zone = ", zone = 'GMT" + there.getOffset() + "'";
        String period = oneOf("fixedRate", "fixedDelay");
        String macro = oneOf("@hourly", "@daily", "@midnight", "@weekly", "@monthly", "@yearly", "@annually");
        return Stream.of(
                timing(ENDLESS, "cron = '* * * * * *'"),
                timing(ENDLESS, "cron = '* * " + there.getHour() + " * * ?'" + zone),
                timing(ENDLESS, period + " = " + oneOf("40", "100", "150")),
                timing(ENDLESS, period + " = 100, initialDelay = " + oneOf("0", "1", "300")),
                timing(ENDLESS, period + " = 1, timeUnit = SECONDS"),
                timing(ENDLESS, period + " = 150_000, timeUnit = MICROSECONDS"),
                timing(ENDLESS, period + "String = '" + oneOf("110", "PT0.1S", "${period}", "#{60 * 2}") + "'"),
                timing(ENDLESS, period + "String = '100', initialDelayString = '${period}'"),
                timing(1, period + " = " + oneOf("2", "48", "100_000") + ", timeUnit = HOURS"),
                timing(1, period + "String = 'P1D', initialDelayString = 'PT0.2S'"),
                timing(1, "fixedDelay = Long.MAX_VALUE, initialDelay = 100"),
                timing(0, "cron = '" + oneOf("-", "${off}") + "'"),
                timing(0, "cron = '" + macro + "'" + zone),
                timing(0, "cron = '0 0 " + (there.getHour() + 18) % 24 + " * * *'" + zone),
                timing(0, period + " = 1, initialDelay = 3, timeUnit = HOURS"),
                timing(ENDLESS, period + "String = '130ms'"),
                timing(1, "initialDelay = " + oneOf("0", "200")),
                timing(1, "initialDelayString = '" + oneOf("50ms", "${period}") + "'"),
                timing(0, "initialDelay = 2, timeUnit = DAYS"));
    }

    private Stream<Timing> registrations() {
        String period = oneOf("FixedRate", "FixedDelay");
        String zoned = "new CronTrigger('* * %d * * *', ZoneId.of('%s'))".formatted(there.getHour(), there.getOffset());
        return Stream.of(
                timing(ENDLESS, "addCronTask(TASK, '* * * * * *')"),
                timing(ENDLESS, "addTriggerTask(TASK, " + zoned + ")"),
                timing(ENDLESS, "add" + period + "Task(TASK, Duration.ofMillis(100))"),
                timing(ENDLESS, "addTriggerTask(TASK, new PeriodicTrigger(Duration.ofMillis(100)))"),
                timing(ENDLESS, "addTriggerTask(TASK, last -> Instant.now().plusMillis(120))"),
                timing(3, "addTriggerTask(TASK, Probe.times(3))"),
                timing(1, "addTriggerTask(TASK, last -> last.lastCompletion() == null ? Instant.now() : null)"),
                timing(1, "add" + period + "Task(TASK, Duration.ofHours(5))"),
                timing(0, "add" + period + "Task(new IntervalTask(TASK, Duration.ofSeconds(1), Duration.ofHours(2)))"),
                timing(0, "addTriggerTask(TASK, last -> null)"),
                timing(0, "addCronTask(TASK, '-')"),
                timing(1, "addOneTimeTask(TASK, Duration.ofMillis(50))"));
    }

    private static Timing timing(int runs, String text) {
        return new Timing(runs, text.replace('\'', '"'));
    }

    private Timing draw(Stream<Timing> timings) {
        List<Timing> all = timings.toList();
        return all.get(random.nextInt(all.size()));
    }

    private String oneOf(String... texts) {
        return texts[random.nextInt(texts.length)];
    }
}
