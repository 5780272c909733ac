package io.mandate.election.internal.jobs.machine;

import io.mandate.election.internal.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The context that the parts of the {@link JobsMachine} share while it handles one event: the current time, the list
 * that collects the effects, and the election's settings. One instance is reused for all events.
 */
final class Step {
    /** The longest timer of a job. The limit keeps the timer's nanoseconds from overflowing. */
    static final Duration REST_MAX = Duration.ofDays(366);

    final String election;
    final Duration ttl;
    final RandomGenerator random;
    private List<JobsEffect> effects = new ArrayList<>();
    private Moment now = new Moment(0, 0);
    private boolean termIsOver;

    /** Numbers the requests of all jobs, so that a new job ignores answers meant for a closed job of the same name. */
    private long attempts;

    Step(String election, Duration ttl, RandomGenerator random) {
        this.election = election;
        this.ttl = ttl;
        this.random = random;
    }

    /** Begins the handling of an event, and returns the list that collects its effects. */
    List<JobsEffect> begin(Moment at, boolean withoutTerm) {
        now = at;
        termIsOver = withoutTerm;
        effects = new ArrayList<>();
        return effects;
    }

    Moment now() {
        return now;
    }

    Moment after(Duration pause) {
        return now.plusNanos(pause.toNanos());
    }

    /** As {@link #after}, for a pause that may be negative or endless. */
    Moment afterRest(Duration pause) {
        return pause.isNegative() ? now : after(pause.compareTo(REST_MAX) < 0 ? pause : REST_MAX);
    }

    boolean isDue(@Nullable Moment when) {
        return when != null && now.nanosSince(when) >= 0;
    }

    boolean termIsOver() {
        return termIsOver;
    }

    long nextAttempt() {
        return ++attempts;
    }

    void add(JobsEffect effect) {
        effects.add(effect);
    }
}
