package io.mandate.spring.boot.generated;

import static io.mandate.spring.boot.generated.GeneratedApplication.ENDLESS;
import static io.mandate.spring.boot.generated.GeneratedApplication.HELD;
import static io.mandate.testkit.Eventually.eventually;
import static io.mandate.testkit.Eventually.holdsWithin;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.store.LeaseStore;
import io.mandate.spring.boot.autoconfigure.MandateAutoConfiguration;
import io.mandate.spring.boot.generated.GeneratedApplication.Job;
import io.mandate.spring.boot.generated.GeneratedApplication.Scheduler;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.actuate.scheduling.ScheduledTasksEndpoint;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/**
 * Invariant J10: with one instance, a kept job behaves as it does with {@code @Scheduled} alone. Each seed generates an
 * application, which runs with and without {@code @LeaderOnly}. All that does not depend on speed must be equal. The
 * test plays {@code -Dapplications} seeds, from {@code -Dseed} on:
 *
 * <pre>./dev test GeneratedSchedulesTest -Dseed=47 -Dapplications=1</pre>
 */
@Tag("integration")
class GeneratedSchedulesTest {
    /** How long the test watches for something that must not happen. */
    private static final Duration WATCH = Duration.ofMillis(300);

    /** How long it waits for something that must happen. This is less than the timeouts of a shutdown. */
    private static final Duration LIMIT = Duration.ofSeconds(15);

    private static final String WAITS = "waits for the run";

    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();

    /** Keeps the jars of the class path open, which takes longer than a compilation. */
    private static final StandardJavaFileManager FILES = COMPILER.getStandardFileManager(null, null, null);

    private record Outcome(List<String> facts, String shutdown) {}

    static IntStream seeds() {
        int first = Integer.getInteger("seed", 3);
        return IntStream.range(first, first + Integer.getInteger("applications", 3));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void theLineChangesNothingOnOneInstance(int seed, @TempDir Path directory) throws Exception {
        GeneratedApplication application = new GeneratedApplication(seed);
        System.out.printf("seed %d: %s%n%s", seed, application.properties, application.source(true));
        Outcome plain = play(application, directory.resolve("plain"), null);
        Outcome kept = play(application, directory.resolve("kept"), plain);
        System.out.printf("seed %d: %s %s / %s%n", seed, application.scheduler, plain.shutdown(), kept.shutdown());

        assertThat(kept.facts()).as("seed %d", seed).containsExactlyInAnyOrderElementsOf(plain.facts());
        assertThat(kept.shutdown()).as("the shutdown of seed %d", seed).isEqualTo(plain.shutdown());
    }

    /** @param control the outcome without the line, or null to play the application without the line */
    private static Outcome play(GeneratedApplication application, Path directory, @Nullable Outcome control)
            throws Exception {
        Probe probe = new Probe();
        String name = control == null ? "without the line" : "with the line";
        try (URLClassLoader classes = compile(application.source(control != null), directory);
                InMemoryStore store = SimulatedStore.inMemory();
                ConfigurableApplicationContext context = start(application, classes, store, probe)) {
            try {
                for (Job job : application.jobs) {
                    eventually(job + " runs " + name, LIMIT, () -> probe.facts, facts -> hasRun(job, probe));
                }
                hold(application, probe, name);
                if (control != null) {
                    assertThat(context.getBean(ApplicationCandidates.class)
                                    .in("")
                                    .schedules())
                            .as("the jobs of the election")
                            .anyMatch(schedule -> schedule.name().endsWith(HELD))
                            .noneMatch(schedule -> schedule.name().startsWith("."));
                    holdsWithin(LIMIT, () -> facts(application, context, probe).equals(control.facts()));
                }
                List<String> facts = facts(application, context, probe);
                return new Outcome(
                        facts,
                        shutDown(
                                context,
                                probe,
                                control == null || control.shutdown().equals(WAITS)));
            } finally {
                probe.release.countDown();
            }
        }
    }

    private static boolean hasRun(Job job, Probe probe) {
        return job.runs() == 0
                || (probe.runsOf(job.name()) >= (job.runs() == ENDLESS ? 2 : job.runs())
                        && job.reports().stream()
                                .map(kind -> job.name() + " " + kind)
                                .allMatch(start -> probe.facts.stream().anyMatch(fact -> fact.startsWith(start))));
    }

    /** Holds a run. The jobs that have other threads must go on, and the rest must wait. */
    private static void hold(GeneratedApplication application, Probe probe, String name) {
        List<String> free = application.jobs.stream()
                .filter(job -> job.runs() == ENDLESS
                        && !job.waitsForHeld()
                        && !job.name().equals(HELD))
                .map(Job::name)
                .toList();
        probe.holdsNextRun.set(true);
        eventually("a run is held " + name, probe.held::isDone);
        eventually(free + " go on " + name, LIMIT, () -> probe.besideHeld, beside -> beside.containsAll(free));
        holdsWithin(WATCH, () -> !free.containsAll(probe.besideHeld));
        assertThat(probe.besideHeld).as("the jobs beside the held run " + name).hasSameElementsAs(free);
    }

    private static String shutDown(ConfigurableApplicationContext context, Probe probe, boolean mayWait) {
        Thread closer = new Thread(context::close);
        BooleanSupplier hasMovedOn = () -> !closer.isAlive() || probe.wasInterrupted.isDone();
        closer.start();
        eventually("the shutdown ends or waits", () -> closer.getState() != Thread.State.RUNNABLE);
        boolean waits = !holdsWithin(mayWait ? WATCH.multipliedBy(2) : LIMIT, hasMovedOn);
        holdsWithin(waits ? Duration.ZERO : WATCH, probe.wasInterrupted::isDone);
        probe.release.countDown();
        eventually("the shutdown ends after the run", LIMIT, closer::isAlive, isAlive -> !isAlive);
        eventually("the endless stream is cancelled", () -> probe.openStreams.get() == 0);
        return probe.wasInterrupted.join() ? "interrupts the run" : waits ? WAITS : "leaves the run behind";
    }

    private static List<String> facts(
            GeneratedApplication application, ConfigurableApplicationContext context, Probe probe) {
        List<String> facts = new ArrayList<>(probe.facts);
        application.jobs.stream()
                .filter(job -> job.runs() < ENDLESS)
                .forEach(job -> facts.add(job.name() + " has run " + probe.runsOf(job.name()) + " times"));
        BeanWrapperImpl listing = new BeanWrapperImpl(new ScheduledTasksEndpoint(
                        context.getBeansOfType(ScheduledTaskHolder.class).values())
                .scheduledTasks());
        for (String kind : List.of("cron", "fixedRate", "fixedDelay", "custom")) {
            if (listing.getPropertyValue(kind) instanceof List<?> tasks) {
                tasks.forEach(task -> facts.add("listed as " + kind + " " + describe(new BeanWrapperImpl(task))));
            }
        }
        return facts.stream().sorted().toList();
    }

    /** Describes an entry of {@code scheduledtasks}. A wrapped task shows its job's name, so its target is left out. */
    private static Map<String, Object> describe(BeanWrapperImpl task) {
        Map<String, Object> entry = new TreeMap<>();
        Stream.of("expression", "initialDelay", "interval", "trigger", "runnable.target")
                .filter(task::isReadableProperty)
                .forEach(name -> entry.put(name, String.valueOf(task.getPropertyValue(name))));
        entry.computeIfPresent("trigger", (name, type) -> type.toString().replaceFirst("\\$\\$Lambda.*", ""));
        entry.computeIfPresent(
                "runnable.target",
                (name, text) -> text.toString().startsWith("Shop$Jobs")
                        // Spring names a reactive method after its bean's proxy.
                        ? text.toString().replaceFirst("\\$\\$SpringCGLIB\\$\\$\\d+", "")
                        : "");
        if (task.isReadableProperty("lastExecution")) {
            entry.put("hasRun", task.getPropertyValue("lastExecution") != null);
        }
        if (task.isReadableProperty("nextExecution.time")
                && task.getPropertyValue("nextExecution.time") instanceof Instant next) {
            long hours = Duration.between(Instant.now(), next).plusMinutes(30).toHours();
            // A period of more than ten years is a one-time task for Mandate, which then lists no next run.
            if (hours > 0 && hours < Duration.ofDays(3_650).toHours()) {
                entry.put("hoursUntilNext", hours);
            }
        }
        return entry;
    }

    private static URLClassLoader compile(String source, Path directory) throws IOException {
        Path file = Files.writeString(Files.createDirectory(directory).resolve("Shop.java"), source);
        List<String> options = List.of("-proc:none", "-implicit:none", "-d", directory.toString());
        assertThat(COMPILER.getTask(null, FILES, null, options, null, FILES.getJavaFileObjects(file))
                        .call())
                .isTrue();
        return new URLClassLoader(new URL[] {directory.toUri().toURL()}, Probe.class.getClassLoader());
    }

    private static ConfigurableApplicationContext start(
            GeneratedApplication application, ClassLoader classes, InMemoryStore store, Probe probe)
            throws ClassNotFoundException {
        String database = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
        Class<?> boot = application.scheduler == Scheduler.NONE ? WithoutScheduler.class : WithScheduler.class;
        return new SpringApplicationBuilder(new DefaultResourceLoader(classes), classes.loadClass("Shop"), boot)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(application.properties.toArray(String[]::new))
                .properties("spring.application.name=shop", "spring.main.banner-mode=off")
                .logStartupInfo(false)
                .initializers((GenericApplicationContext context) -> {
                    context.registerBean(Probe.class, () -> probe);
                    context.registerBean(ObservationRegistry.class, probe::observations);
                    context.registerBean(LeaseStore.class, store::connect);
                    context.registerBean(DataSource.class, () -> new DriverManagerDataSource(database));
                })
                .run();
    }

    @ImportAutoConfiguration({AopAutoConfiguration.class, MandateAutoConfiguration.class})
    static class WithoutScheduler {}

    @ImportAutoConfiguration(TaskSchedulingAutoConfiguration.class)
    static class WithScheduler extends WithoutScheduler {}
}
