package io.mandate.spring.boot.internal.jdbc;

import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.jdbc.SessionUse;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * What the actuator shows of each job's guard: its form, and the data sources that the job's last run on this instance
 * has used under the session guard. Thread-safe.
 */
public final class GuardReports {
    /** The guard that a job has. */
    public enum Form {
        NONE,
        SESSION,
        EXACTLY_ONCE
    }

    /**
     * The data sources that one run uses. It counts as the last run once it is closed, and its tasks may add to it
     * later.
     */
    public final class Uses implements AutoCloseable {
        private final Instant began = Instant.now();
        private final Map<String, SessionUse> byDataSource = new ConcurrentHashMap<>();
        private final SessionGuard guard;
        private final Consumer<Uses> ended;

        private Uses(SessionGuard plain, Consumer<Uses> ended) {
            this.ended = ended;
            // A data source that routes to a primary and to replicas is shown by its strongest use.
            this.guard = plain.observedBy((source, use) -> byDataSource.merge(
                    names.getOrDefault(source, source.getClass().getName()),
                    use,
                    (one, other) -> one.compareTo(other) > 0 ? one : other));
        }

        /** Returns the guard under which the run has to work. */
        public SessionGuard guard() {
            return guard;
        }

        @Override
        public void close() {
            ended.accept(this);
        }
    }

    /** The bean names of the data sources. The keys are weak, because a scope replaces its beans. */
    private final Map<DataSource, String> names = Collections.synchronizedMap(new WeakHashMap<>());

    private final Map<List<String>, Report> jobs = new ConcurrentHashMap<>();
    private final Map<String, Report> schedulerLocks = new ConcurrentHashMap<>();

    private volatile Set<String> leftOut = Set.of();
    private volatile boolean isMainLeftOut;

    /** Notes the data sources that the session guard leaves out, and whether the main one is among them. */
    void leaveOut(Set<String> dataSources, boolean hasMain) {
        leftOut = dataSources;
        isMainLeftOut = hasMain;
    }

    /** Notes the bean name of a data source that is watched, unless it has one. */
    public void name(DataSource unwatched, String bean) {
        names.putIfAbsent(unwatched, bean);
    }

    /** Returns a report that is shown once it is {@linkplain #add added}. */
    public Report create(Form form) {
        return new Report(form);
    }

    public void add(String election, String job, Report report) {
        jobs.put(List.of(election, job), report);
    }

    /** Returns the report on a {@code @SchedulerLock} method, which is shown from now on. */
    public Report ofSchedulerLock(String method, Form form) {
        return schedulerLocks.compute(
                method, (same, known) -> known != null && known.form == form ? known : new Report(form));
    }

    /** Describes the guard of a job; empty if this instance does not have the job. */
    public Optional<Map<String, Object>> describe(String election, String job) {
        return Optional.ofNullable(jobs.get(List.of(election, job))).map(Report::describe);
    }

    /** Describes the guards of the {@code @SchedulerLock} methods that have run on this instance. */
    public Map<String, Object> describeSchedulerLocks() {
        Map<String, Object> all = new TreeMap<>();
        schedulerLocks.forEach((method, report) -> all.put(method, Map.of("guard", report.describe())));
        return all;
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The report on one job. */
    public final class Report {
        private final Form form;
        private volatile @Nullable Uses last;

        private Report(Form form) {
            this.form = form;
        }

        /** Begins to note what a run uses under the guard. */
        public Uses begin(SessionGuard guard) {
            return new Uses(guard, uses -> last = uses);
        }

        private Map<String, Object> describe() {
            Map<String, Object> shown =
                    new TreeMap<>(Map.of("form", word(form == Form.SESSION && isMainLeftOut ? Form.NONE : form)));
            if (form == Form.SESSION && !leftOut.isEmpty()) {
                shown.put("unguardedDataSources", new TreeSet<>(leftOut));
            }
            Uses uses = last;
            if (uses != null) {
                Map<String, String> dataSources = new TreeMap<>();
                uses.byDataSource.forEach((name, use) -> dataSources.put(name, word(use)));
                shown.put(
                        "lastRunHere",
                        new TreeMap<>(Map.of("began", uses.began.toString(), "dataSources", dataSources)));
            }
            return shown;
        }
    }
}
