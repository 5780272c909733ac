package io.mandate.micrometer;

import io.mandate.election.ElectionMonitor;
import io.mandate.election.JobProgress;
import io.mandate.election.JobRun;
import io.mandate.election.JobStatus;
import io.mandate.election.SkippedSlots;
import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;

/**
 * Records the events of one election runtime, such as terms, hand-overs and lease renewals, as Micrometer meters. An
 * election's counters are registered at zero with its first campaign, so that monitoring sees their first increment.
 */
final class RuntimeMeters implements ElectionMonitor {
    private static final int NAMES_MAX = 100;
    static final String PREFIX = "mandate.client.";
    private static final Duration[] BUCKETS = LongStream.of(
                    1, 2, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 10_000, 30_000)
            .mapToObj(Duration::ofMillis)
            .toArray(Duration[]::new);

    private record OfSubject(
            Set<Term> held, Counter begun, Map<TermEnd, Timer> ended, Timer handOvers, Counter refusals) {}

    private final MeterRegistry registry;
    private final Tags common;
    private final Timer renewed;
    private final Timer notRenewed;
    private final Map<Kind, Map<String, OfSubject>> subjects = new EnumMap<>(Kind.class);
    private final Set<Gauge> gauges = ConcurrentHashMap.newKeySet();

    private final JobMeters jobs;

    RuntimeMeters(MeterRegistry registry, Tags common) {
        this.jobs = new JobMeters(registry, common);
        this.registry = registry;
        this.common = common;
        this.renewed = renewals("success");
        this.notRenewed = renewals("failure");
    }

    private Timer renewals(String outcome) {
        return histogram("renewals", "Renewals of leases", common.and("outcome", outcome));
    }

    private Timer histogram(String name, String description, Tags tags) {
        return Timer.builder(PREFIX + name)
                .description(description)
                .tags(tags)
                .serviceLevelObjectives(BUCKETS)
                .register(registry);
    }

    private Counter counter(String name, String description, Tags tags) {
        return Counter.builder(PREFIX + name)
                .description(description)
                .tags(tags)
                .register(registry);
    }

    private OfSubject of(Subject subject) {
        Map<String, OfSubject> named = subjects.computeIfAbsent(subject.kind(), first -> new HashMap<>());
        String name = subject.kind() == Kind.LOCK ? subject.name().split("/", 2)[0] : subject.name();
        return named.computeIfAbsent(
                named.size() < NAMES_MAX || named.containsKey(name) ? name : "other",
                first -> register(common.and("kind", word(subject.kind()), "name", first)));
    }

    private OfSubject register(Tags tags) {
        Set<Term> held = ConcurrentHashMap.newKeySet();
        // Count by the terms' deadlines: after a pause, a process can be scraped before it is told that they ended.
        Gauge gauge = Gauge.builder(
                        PREFIX + "terms.held",
                        () -> held.stream()
                                .filter(term -> !term.remaining().isZero())
                                .count())
                .description("Elections led, locks held, partitions owned")
                .tags(tags)
                .register(registry);
        gauges.add(gauge);
        Map<TermEnd, Timer> ended = new EnumMap<>(TermEnd.class);
        for (TermEnd why : TermEnd.values()) {
            ended.put(
                    why,
                    Timer.builder(PREFIX + "terms.ended")
                            .description("Terms that are over, and how long they lasted")
                            .tags(tags.and("reason", word(why)))
                            .register(registry));
        }
        return new OfSubject(
                held,
                counter("terms.begun", "Terms that have begun", tags),
                ended,
                histogram("handovers", "From the request to finish until the next candidate may lead", tags),
                counter("guard.refusals", "Writes that a resource refused for their token", tags));
    }

    /**
     * Removes the gauges. A registry keeps the first gauge of a name, so if they stayed, a later binder could not
     * register its own.
     */
    void removeGauges() {
        gauges.forEach(registry::remove);
        jobs.removeGauges();
    }

    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public void campaigns(Subject subject) {
        var _ = of(subject);
    }

    @Override
    public void termBegan(Subject subject, Term term) {
        OfSubject meters = of(subject);
        meters.held.add(term);
        meters.begun.increment();
    }

    @Override
    public void termEnded(Subject subject, Term term, TermEnd why, Duration lasted) {
        OfSubject meters = of(subject);
        meters.held.remove(term);
        Objects.requireNonNull(meters.ended.get(why)).record(lasted);
    }

    @Override
    public void handedOver(Subject subject, Duration took) {
        of(subject).handOvers.record(took);
    }

    @Override
    public void writeRefused(Subject subject) {
        of(subject).refusals.increment();
    }

    @Override
    public void renewalAnswered(boolean succeeded, Duration took) {
        (succeeded ? renewed : notRenewed).record(took);
    }

    @Override
    public void jobChanged(Job job, JobStatus status) {
        jobs.changed(job, status);
    }

    @Override
    public void jobProgressed(Job job, JobProgress progress) {
        jobs.progressed(job, progress);
    }

    @Override
    public void pieceLost(Job job) {
        jobs.pieceLost(job);
    }

    @Override
    public void runBegan(Job job, JobRun run) {
        jobs.began(job, run);
    }

    @Override
    public void runEnded(Job job, JobRun run) {
        jobs.ended(job, run);
    }

    @Override
    public void slotsSkipped(Job job, SkippedSlots slots) {
        jobs.skipped(job, slots);
    }

    @Override
    public void slotGivenUp(Job job, Instant slot) {
        jobs.givenUp(job);
    }

    @Override
    public void runWaits(Job job) {
        jobs.waits(job);
    }

    @Override
    public void runWaited(Job job, Duration took) {
        jobs.waited(job, took);
    }

    @Override
    public void jobClosed(Job job) {
        jobs.closed(job);
    }
}
