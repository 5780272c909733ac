package io.mandate.testkit.job;

import io.mandate.testkit.job.Trace.Cover;
import org.jspecify.annotations.Nullable;

/**
 * Judges the trials in which something outside the database has held the successor back. The cause may be an object
 * that the successor shares with its leader only in the check, and would not share in production. A verdict of "doubt"
 * means that the check is inconclusive.
 *
 * <pre>
 * the leader is   the job's writes   verdict
 * paused          all are fenced     The trial does not count. The leader could commit nothing after a real
 *                                    successor, so the crash trial at the same step covers the pause.
 * paused          not all fenced     doubt
 * gone            all are recorded   The assertion decides, because a real successor would skip the same writes.
 * gone            not all recorded   doubt
 * </pre>
 *
 * <p>A doubt ends the check only after all trials, so that a certain failure is reported first.
 */
final class SharedObjects {
    private final CheckedJob job;
    private final Trace usual;
    private final Cover fence;
    private @Nullable String doubt;

    /**
     * Creates the judge for one check.
     *
     * @param usual the trace of an undisturbed run
     * @param fence the weakest protection that keeps a replaced leader from committing
     */
    SharedObjects(CheckedJob job, Trace usual, Cover fence) {
        this.job = job;
        this.usual = usual;
        this.fence = fence;
    }

    /** Returns whether a successor that waits outside the database could still make the check inconclusive. */
    boolean mayRaiseDoubt() {
        return job.sharesObjects && doubt == null && !covers(fence, usual);
    }

    /**
     * Judges a trial whose successor was held back, and returns whether its outcome counts.
     *
     * @param how says how the successor was held back
     */
    boolean counts(String how, Trace leader, boolean isPaused) {
        boolean isHarmless = covers(isPaused || fence == Cover.SESSION ? fence : Cover.RECORD, leader);
        if (!isHarmless && doubt == null) {
            doubt = how;
        }
        return !(isHarmless && isPaused);
    }

    private boolean covers(Cover least, Trace leader) {
        return usual.has(least) && !usual.writesWithout(least) && !leader.writesWithout(least);
    }

    /** Returns how a successor was first held back in a way that could hide a fault. */
    @Nullable
    String doubt() {
        return doubt;
    }

    /**
     * Returns the error that says that the check is inconclusive.
     *
     * @param failure the trial's failure, if any, which a shared object may have caused
     */
    AssertionError cannotJudge(String how, @Nullable AssertionError failure) {
        return new AssertionError(
                "cannot judge job '" + job.name + "': " + how
                        + "\n  Leader and successor share their objects in this check, so a flag, a lock, a cache or a"
                        + " small pool can hold the successor back, as it would not in another process. Remove the flag"
                        + " or the lock, because the runs of a job never overlap on one instance, or guard all writes."
                        + " If real instances share what has decided, such as files, use JobChecks.verifyStateless. In"
                        + " plain Java, CheckedJob.perInstance gives each instance its own objects."
                        + (failure == null ? "" : "\n  With shared objects, " + failure.getMessage()),
                failure == null ? null : failure.getCause());
    }
}
