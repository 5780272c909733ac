package io.mandate.testkit.job;

import io.mandate.election.FailedRuns;
import io.mandate.election.MissedRuns;
import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.mandate.election.internal.shared.Callers;
import io.mandate.testkit.internal.StoppedTerm;
import io.mandate.testkit.job.Instance.Stop;
import io.mandate.testkit.job.Trace.Cover;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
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
     * The minimum time without progress after which a successor counts as blocked, and the check wakes the leader. A
     * leader can wake that early in production too, so a slow machine causes no false alarm. The time exceeds the 50 ms
     * that a guard waits before it ends a predecessor.
     */
    private static final long BLOCKED_NANOS_MIN = 150_000_000;

    /**
     * The extra time after which a successor that makes no database call counts as waiting for its leader, and not as
     * merely slow.
     */
    private static final long HELD_NANOS = 5_000_000_000L;

    /**
     * The highest attempt number for a slot. A successor may fail while the old leader blocks it, and is then retried.
     */
    private static final int ATTEMPTS_MAX = 4;

    private static final int ESCAPES_SHOWN_MAX = 10;

    private final CheckedJob job;
    private final Executable setUp;
    private final Executable assertion;
    private final Consumer<@Nullable Instance> activate;
    private final Promise promise;
    private Instant slot = Instant.EPOCH;
    private int count;
    private int waits;

    /**
     * Creates the trials of one check.
     *
     * @param activate receives the instance to which steps on other threads are attributed
     */
    Trials(
            CheckedJob job,
            Executable setUp,
            Executable assertion,
            Consumer<@Nullable Instance> activate,
            Promise promise) {
        this.promise = promise;
        this.job = job;
        this.setUp = setUp;
        this.assertion = assertion;
        this.activate = activate;
    }

    /** Returns the number of steps of an undisturbed run. */
    int runAll() throws InterruptedException {
        // The first run loads classes and fills caches, so the second one shows the usual steps.
        undisturbed("without any fault", false);
        Instance usual =
                undisturbed("in a second run without any fault, before which the set-up must undo the first", false);
        if (usual.steps() == 0 || usual.steps() > Instance.STEPS_MAX) {
            throw new AssertionError("job '" + job.name + "' has " + usual.steps() + " steps, not 1 to "
                    + Instance.STEPS_MAX + ": let it use an observed data source, with a few rows");
        }
        SharedObjects shared =
                new SharedObjects(job, usual.trace, promise == Promise.ONCE ? Cover.FENCE : Cover.SESSION);
        pauseAndCrashAtEachStep(usual, shared);
        if (promise == Promise.ONCE && (job.missedRuns == MissedRuns.SKIP || job.attemptsMax == 1)) {
            crashWithoutSuccessor();
        }
        String doubt = shared.doubt();
        if (doubt != null && !(promise == Promise.ONCE && isIdempotent(usual))) {
            throw shared.cannotJudge(doubt, null);
        }
        return usual.steps();
    }

    /** Goes on until a leader finishes without being stopped, because the number of steps varies between runs. */
    private void pauseAndCrashAtEachStep(Instance usual, SharedObjects shared) throws InterruptedException {
        Position position = Position.START;
        for (int steps = 0; steps < Instance.STEPS_MAX; steps++) {
            Stop paused = new Trial(usual, shared, position, false).run();
            if (paused == null) {
                return;
            }
            new Trial(usual, shared, paused.position(), true).run();
            position = paused.position().next();
        }
    }

    private Instance undisturbed(String when, boolean doublesWrites) throws InterruptedException {
        Instance alone = begin(new Instance(Position.NEVER, doublesWrites));
        judge(when, alone, alone.awaitEnd());
        requireEarlyLocks(alone);
        return alone;
    }

    /**
     * Returns whether the assertion still holds if each write is sent twice. A job with queries never counts as
     * idempotent, because a query could make the second write differ.
     */
    private boolean isIdempotent(Instance usual) throws InterruptedException {
        if (!usual.trace.onlyWrites()) {
            return false;
        }
        try {
            undisturbed("if each write happens twice", true);
            return true;
        } catch (AssertionError notIdempotent) {
            return false;
        }
    }

    /**
     * Crashes the leader at each step without running a successor, because the job's settings do not repeat the slot.
     */
    private void crashWithoutSuccessor() throws InterruptedException {
        String remedy = (job.missedRuns == MissedRuns.SKIP ? ". Set missedRuns to CATCH_UP" : "")
                + (job.attemptsMax == 1 ? ". Raise attemptsMax" : "");
        Position position = Position.START;
        for (int steps = 0; steps < Instance.STEPS_MAX; steps++) {
            count++;
            Instance leader = begin(new Instance(position, false));
            Stop stop = leader.awaitStop();
            leader.crash();
            leader.awaitEnd();
            if (stop == null) {
                judge("without any fault", leader, null);
                return;
            }
            judge(
                    "if its leader crashes " + stop + "\n  The slot is lost: with"
                            + " missedRuns = " + job.missedRuns + (job.attemptsMax == 1 ? " and attemptsMax = 1" : "")
                            + ", a run that was aborted is not repeated" + remedy,
                    leader,
                    null);
            position = stop.position().next();
        }
    }

    /** One pause or crash of a leader, and the runs of its successor. */
    private final class Trial {
        private final Instance usual;
        private final SharedObjects shared;
        private final boolean crashes;
        private final RunWork ofSuccessor;
        private final Instance leader;

        /** Describes how something outside the database has held the successor back; empty if nothing has. */
        private Optional<String> heldBack = Optional.empty();

        /** Where the leader was stopped, or null if its run ended before the trial's position. */
        private @Nullable Stop stop;

        private boolean isReplaced;

        Trial(Instance usual, SharedObjects shared, Position position, boolean crashes) {
            this.usual = usual;
            this.shared = shared;
            this.crashes = crashes;
            RunWork work = job.newWork();
            this.ofSuccessor = promise == Promise.ONCE ? work : run -> runAfresh(work, run);
            this.leader = new Instance(position, false);
        }

        /** Runs the trial. Returns where the leader was stopped, or null if its run ended before that. */
        @Nullable
        Stop run() throws InterruptedException {
            count++;
            begin(leader);
            Throwable failure = replaceLeader();
            String where = stop == null ? "after its last step" : stop.toString();
            String when = "if its leader " + (crashes ? "crashes " : "is paused ") + where;
            Optional<String> how = heldBack.filter(any -> job.sharesObjects).map(way -> when + ", " + way);
            boolean counts = how.isEmpty() || shared.counts(how.get(), leader.trace, !crashes && stop != null);
            Throwable last = retry(failure);
            try {
                conclude(when, last);
            } catch (AssertionError wrong) {
                if (counts) {
                    throw how.isEmpty() ? wrong : shared.cannotJudge(how.get(), wrong);
                }
            }
            return stop;
        }

        /**
         * Stops the leader, runs a successor, wakes the leader, and waits until both runs have ended. Returns what the
         * successor's run has thrown, or null if it has succeeded.
         */
        private @Nullable Throwable replaceLeader() throws InterruptedException {
            List<Trace.Entry> sent;
            Instance successor;
            try {
                stop = leader.awaitStop();
                sent = leader.trace.entries();
                if (crashes) {
                    leader.crash();
                    leader.awaitEnd();
                }
                successor = succeed(2);
                awaitSuccessor(successor);
                if (isReplaced) {
                    compare(successor, sent);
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
            if (!isReplaced) {
                compare(successor, sent);
            }
            requireEarlyLocks(successor);
            return failure;
        }

        private void awaitSuccessor(Instance successor) throws InterruptedException {
            long blockedNanos = BLOCKED_NANOS_MIN + 2 * usual.longestStepNanos();
            boolean looksClosely = !crashes && shared.mayRaiseDoubt();
            Instance.Progress progress =
                    successor.awaitEndUnlessBlocked(blockedNanos, blockedNanos + (looksClosely ? HELD_NANOS : 0));
            isReplaced = progress == Instance.Progress.ENDED;
            if (!isReplaced && !crashes) {
                waits++;
            }
            if (looksClosely && progress == Instance.Progress.WAITS_ELSEWHERE) {
                heldBack = Optional.of("its successor waits for something outside the database");
            }
        }

        private void compare(Instance successor, List<Trace.Entry> sent) {
            Optional<Step> leftOut = promise == Promise.ONCE
                    ? leader.trace.leftOutBy(successor.trace, sent, usual.trace)
                    : successor.trace.leavesOut(usual.trace);
            heldBack = heldBack.or(() -> leftOut.filter(any -> !successor.wasStoppedByDatabase())
                    .map(left -> "its successor leaves out " + left + ", although the database has given no reason"));
        }

        /**
         * Retries a failed successor as often as the job allows. Returns what its last run has thrown, or null if that
         * run has succeeded.
         */
        private @Nullable Throwable retry(@Nullable Throwable first) throws InterruptedException {
            Throwable failure = first;
            for (int attempt = 3; failure != null && attempt <= lastAttempt(); attempt++) {
                failure = succeed(attempt).awaitEnd();
            }
            if (promise == Promise.FENCE && !isReplaced && failure == null) {
                // Run once more: the leader woke at some point during the successor's runs, so their effect is unknown.
                failure = succeed(2).awaitEnd();
            }
            return failure;
        }

        private int lastAttempt() {
            if (promise == Promise.FENCE) {
                return ATTEMPTS_MAX;
            }
            return job.failedRuns == FailedRuns.RETRY ? Math.min(job.attemptsMax, ATTEMPTS_MAX) : 2;
        }

        private void conclude(String when, @Nullable Throwable failure) {
            if (failure != null && lastAttempt() < ATTEMPTS_MAX) {
                // The slot is given up, which does no harm if the leader has done the work.
                String setting = job.failedRuns == FailedRuns.RETRY
                        ? "attemptsMax = " + job.attemptsMax
                        : "failedRuns = " + job.failedRuns;
                judge(
                        when + "\n  Its successor fails, and with " + setting + " is not retried: " + failure,
                        leader,
                        null);
                return;
            }
            if (promise == Promise.FENCE
                    && isReplaced
                    && !leader.guardedWrites().isEmpty()) {
                activate.accept(null);
                throw new AssertionError("job '" + job.name + "' commits after it was replaced " + when
                        + describe(leader.guardedWrites()));
            }
            judge(when, leader, failure);
        }

        private Instance succeed(int attempt) {
            return start(new Instance(Position.NEVER, false), ofSuccessor, attempt);
        }
    }

    /**
     * Runs the job, the set-up, and the job again. The first run takes the fences, and may fail on work that the leader
     * has left half done.
     */
    private void runAfresh(RunWork work, Run run) throws Exception {
        try {
            work.run(run);
        } catch (Exception onHalfDoneWork) {
            // Ignore the failure, because the second run shows whether the job can complete.
        }
        runSetUp(job, setUp);
        Objects.requireNonNull(Instance.ofThread()).trace.clear();
        work.run(run);
    }

    private Instance begin(Instance leader) {
        RunWork work = job.newWork();
        runSetUp(job, setUp);
        slot = Instant.ofEpochMilli(CheckedJob.nextMillis());
        return start(leader, work, 1);
    }

    static void runSetUp(CheckedJob job, Executable setUp) {
        try {
            setUp.execute();
        } catch (Throwable failure) {
            throw new AssertionError("the set-up of job '" + job.name + "' has failed: " + failure, failure);
        }
    }

    private Instance start(Instance instance, RunWork work, int attempt) {
        Run run = new Run(StoppedTerm.of(job.terms.get()), job.name, slot, attempt, false);
        activate.accept(instance);
        instance.start(work, run);
        return instance;
    }

    private void requireEarlyLocks(Instance instance) {
        instance.locks.finding().ifPresent(finding -> {
            throw new AssertionError("job '" + job.name + "' " + finding);
        });
    }

    /**
     * Fails the check if the slot's last run failed, or the user's assertion does not hold.
     *
     * @param failure what the last run of the slot has thrown, or null
     */
    private void judge(String when, Instance leader, @Nullable Throwable failure) {
        activate.accept(null);
        String escaped = promise == Promise.ONCE ? describe(leader.escapedWrites()) : "";
        if (failure != null) {
            throw new AssertionError(
                    "job '" + job.name + "' does not complete " + when + escaped + "\n  " + failure + place(failure),
                    failure);
        }
        try {
            assertion.execute();
        } catch (Throwable wrong) {
            throw new AssertionError(
                    "job '" + job.name + "' has the wrong effect " + when + escaped + "\n  " + wrong, wrong);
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
