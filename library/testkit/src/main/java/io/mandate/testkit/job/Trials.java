package io.mandate.testkit.job;

import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.mandate.election.Term;
import io.mandate.election.spi.jdbc.Callers;
import io.mandate.testkit.internal.StoppedTerm;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;

/**
 * Runs the scenarios of one {@link JobCheck}. For each SQL statement and commit of the job, it pauses the leader there
 * in one trial and crashes it in another. Each time, a successor runs the same slot and the user's assertion is
 * evaluated.
 */
final class Trials {
    /** What the job's guard promises. */
    enum Promise {
        /** The slot has its effect once. */
        ONCE,
        /** A replaced leader commits nothing. */
        FENCE
    }

    /**
     * A successor that makes no step for so long counts as blocked, and the leader wakes. That order can happen in
     * production too, so a slow machine causes no false alarm. A guard waits 50 ms before it ends a predecessor.
     */
    private static final long BLOCKED_NANOS_MIN = 150_000_000;

    /** A successor may fail while the old leader is in its way, and is then retried. */
    private static final int ATTEMPTS_MAX = 4;

    private static final int ESCAPES_SHOWN_MAX = 10;
    private static final AtomicLong LAST_MILLIS = new AtomicLong();

    private final String name;
    private final Supplier<Term> terms;
    private final RunWork job;
    private final Executable setUp;
    private final Executable assertion;
    private final Consumer<@Nullable Instance> activate;
    private final Promise promise;
    private Instant slot = Instant.EPOCH;
    private long blockedNanos;
    private int count;
    private int waits;

    /** @param activate learns for which instance the steps of other threads count */
    Trials(
            String name,
            Supplier<Term> terms,
            RunWork job,
            Executable setUp,
            Executable assertion,
            Consumer<@Nullable Instance> activate,
            Promise promise) {
        this.promise = promise;
        this.name = name;
        this.terms = terms;
        this.job = job;
        this.setUp = setUp;
        this.assertion = assertion;
        this.activate = activate;
    }

    /** Returns a larger number at each call. It follows the clock, because a test's database can outlive its JVM. */
    static long nextMillis() {
        return LAST_MILLIS.updateAndGet(last -> Math.max(last + 1, System.currentTimeMillis()));
    }

    /** Returns the number of steps of an undisturbed run. */
    int runAll() throws InterruptedException {
        // The first run loads classes and fills caches, so the second one shows the usual steps.
        undisturbed("without any fault");
        Instance usual = undisturbed("in a second run without any fault, before which the set-up must undo the first");
        if (usual.steps() == 0 || usual.steps() > Instance.STEPS_MAX) {
            throw new AssertionError("job '" + name + "' has " + usual.steps() + " steps, not 1 to "
                    + Instance.STEPS_MAX + ": let it use an observed data source, with a few rows");
        }
        blockedNanos = BLOCKED_NANOS_MIN + 2 * usual.longestStepNanos();
        // The number of steps varies, as when a library reserves ids. So this goes on until a leader is not stopped.
        for (int step = 1; step <= Instance.STEPS_MAX && trial(step, false); step++) {
            trial(step, true);
        }
        return usual.steps();
    }

    private Instance undisturbed(String when) throws InterruptedException {
        Instance alone = begin(Instance.NEVER_STOPS);
        judge(when, alone, alone.awaitEnd());
        return alone;
    }

    /** Returns false if the leader's run has ended before this step. */
    private boolean trial(int number, boolean crashes) throws InterruptedException {
        count++;
        Instance leader = begin(number);
        Step step;
        Instance successor;
        boolean isReplaced;
        try {
            step = leader.awaitStop();
            if (crashes) {
                leader.crash();
                leader.awaitEnd();
            }
            successor = start(promise == Promise.ONCE ? job : this::runAfresh, 2, Instance.NEVER_STOPS);
            isReplaced = successor.awaitEndUnlessBlocked(blockedNanos);
            if (!isReplaced && !crashes) {
                waits++;
            }
            if (promise == Promise.FENCE) {
                leader.forgetWrites();
            }
            if (!crashes) {
                activate.accept(leader);
            }
        } finally {
            leader.wake();
        }
        leader.awaitEnd();
        activate.accept(successor);
        Throwable failure = successor.awaitEnd();
        for (int attempt = 3; failure != null && attempt <= ATTEMPTS_MAX; attempt++) {
            failure = start(promise == Promise.ONCE ? job : this::runAfresh, attempt, Instance.NEVER_STOPS)
                    .awaitEnd();
        }
        String where = step == null ? "after its last step" : "before step " + number + ", " + step;
        String when = "if its leader " + (crashes ? "crashes " : "is paused ") + where;
        if (promise == Promise.FENCE && isReplaced && !leader.guardedWrites().isEmpty()) {
            activate.accept(null);
            throw new AssertionError(
                    "job '" + name + "' commits after it was replaced " + when + describe(leader.guardedWrites()));
        }
        if (promise == Promise.FENCE && !isReplaced && failure == null) {
            // The leader has woken at any time of the successor's runs, so their effect is unknown.
            failure = start(this::runAfresh, 2, Instance.NEVER_STOPS).awaitEnd();
        }
        judge(when, leader, failure);
        return step != null;
    }

    /** The first run takes the fences, and may fail on what the leader has left half done. */
    private void runAfresh(Run run) throws Exception {
        try {
            job.run(run);
        } catch (Exception onHalfDoneWork) {
            // The second run shows whether the job can complete.
        }
        runSetUp();
        job.run(run);
    }

    private Instance begin(int stopsBefore) {
        runSetUp();
        slot = Instant.ofEpochMilli(nextMillis());
        return start(job, 1, stopsBefore);
    }

    private void runSetUp() {
        try {
            setUp.execute();
        } catch (Throwable failure) {
            throw new AssertionError("the set-up of job '" + name + "' has failed: " + failure, failure);
        }
    }

    private Instance start(RunWork work, int attempt, int stopsBefore) {
        Run run = new Run(StoppedTerm.of(terms.get()), name, slot, attempt, false);
        Instance instance = new Instance(stopsBefore);
        activate.accept(instance);
        instance.start(work, run);
        return instance;
    }

    /** @param failure what the last run of the slot has thrown */
    private void judge(String when, Instance leader, @Nullable Throwable failure) {
        activate.accept(null);
        String escaped = promise == Promise.ONCE ? describe(leader.escapedWrites()) : "";
        if (failure != null) {
            throw new AssertionError(
                    "job '" + name + "' does not complete " + when + escaped + "\n  " + failure + place(failure),
                    failure);
        }
        try {
            assertion.execute();
        } catch (Throwable wrong) {
            throw new AssertionError(
                    "job '" + name + "' has the wrong effect " + when + escaped + "\n  " + wrong, wrong);
        }
    }

    private static String place(Throwable failure) {
        return Stream.of(failure.getStackTrace())
                .filter(frame -> Callers.isOfApplication(frame.getClassName()))
                .findFirst()
                .map(frame -> "\n  at " + frame)
                .orElse("");
    }

    private static String describe(List<Step> escaped) {
        return escaped.stream()
                .distinct()
                .limit(ESCAPES_SHOWN_MAX)
                .map(write -> "\n  escaped: " + write)
                .collect(Collectors.joining());
    }

    int count() {
        return count;
    }

    int waits() {
        return waits;
    }
}
