package io.mandate.spring.boot.internal.properties;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * The properties {@code mandate.jobs.*}, which apply to all jobs of an application.
 *
 * @param enabled Whether this instance runs jobs.
 * @param spread Whether each job has its own election, so that jobs can run on different instances. Such jobs cannot
 *     share a guarded resource. It does not apply to '@Scheduled', and an exactly-once job that has run before needs a
 *     move.
 * @param waitForReady Whether jobs start only when the application is ready, that is, after its runners have returned.
 * @param lateTolerance How long after its due time a run may still start, for jobs that skip missed runs. The
 *     annotation of a job can override it.
 * @param timeLimit Maximum duration of a run, after which the run is interrupted and counts as failed. By default there
 *     is no limit. The annotation of a job can override it.
 * @param guarded Whether methods with '@SchedulerLock' on Mandate's provider are session-guarded. Mandate's own
 *     annotations have an attribute for that.
 * @param unguardedDataSources Names of the DataSource beans that the session guard leaves out, so that a replaced
 *     leader can commit through them.
 * @param direct An address of the main data source's database without a pooler in transaction mode. Session-guarded
 *     work gets its connections from there.
 * @param transactionsMax How many runs of exactly-once jobs may have connections of one pool at once. By default this
 *     is the largest number below half of the pool, but at least 1, and more while none of them makes progress.
 * @param partitionsAtOnce The most runs of one job's partitions that work at once on this instance. Further runs wait
 *     in order, and a slow run gives up its place.
 * @param failureMessagesKept How long a job's history keeps the first line of an exception's message. With 0, it keeps
 *     only the exception's class.
 */
@ConfigurationProperties(prefix = JobSettings.PREFIX, ignoreUnknownFields = false)
public record JobSettings(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("false") boolean spread,
        @DefaultValue("false") boolean waitForReady,
        @DefaultValue("1m") Duration lateTolerance,
        @Nullable Duration timeLimit,
        @DefaultValue("true") boolean guarded,
        @DefaultValue Set<String> unguardedDataSources,
        @DefaultValue Direct direct,
        @Nullable Integer transactionsMax,
        @DefaultValue("4") int partitionsAtOnce,
        @DefaultValue("7d") Duration failureMessagesKept) {
    public static final String PREFIX = "mandate.jobs";
    public static final String GUARDED = PREFIX + ".guarded";
    public static final String UNGUARDED_DATA_SOURCES = PREFIX + ".unguarded-data-sources";

    public static final String DIRECT_URL = PREFIX + ".direct.url";

    /**
     * The properties {@code mandate.jobs.direct.*}.
     *
     * @param url JDBC URL that leads to the main data source's database without a pooler in transaction mode.
     *     Session-guarded work gets its connections from there.
     * @param username Login at that address. Defaults to that of the data source.
     * @param password Password of that login. Defaults to that of the data source.
     */
    public record Direct(
            @Nullable String url,
            @Nullable String username,
            @Nullable String password) {
        @Override
        public String toString() {
            return "Direct";
        }
    }

    /** The two properties that bean post-processors need before any bean of properties exists. */
    public record SessionGuarding(boolean guarded, Set<String> unguardedDataSources) {
        public static SessionGuarding of(Environment environment) {
            Binder early = Binder.get(environment);
            return new SessionGuarding(
                    early.bind(GUARDED, Boolean.class).orElse(true),
                    Set.copyOf(early.bind(UNGUARDED_DATA_SOURCES, Bindable.setOf(String.class))
                            .orElse(Set.of())));
        }
    }

    /** Returns the limit of open job transactions, or 0 if the application has set none. */
    public int transactionsMaxOrZero() {
        if (transactionsMax != null && transactionsMax < 1) {
            throw new IllegalArgumentException(
                    PREFIX + ".transactions-max is " + transactionsMax + ", so no job could run: choose at least 1");
        }
        return Objects.requireNonNullElse(transactionsMax, 0);
    }

    /** Returns the names of the properties that Spring has found outside the environment, where they have no effect. */
    public List<String> namesOutside(Environment environment) {
        SessionGuarding early = SessionGuarding.of(environment);
        List<String> names = new ArrayList<>();
        if (guarded != early.guarded()) {
            names.add(GUARDED);
        }
        if (!early.unguardedDataSources().containsAll(unguardedDataSources)) {
            names.add(UNGUARDED_DATA_SOURCES);
        }
        return names;
    }
}
