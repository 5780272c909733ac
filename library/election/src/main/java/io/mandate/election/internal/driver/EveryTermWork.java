package io.mandate.election.internal.driver;

import io.mandate.election.TermAction;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.internal.work.InterruptibleRun;
import io.mandate.election.spi.retry.LogText;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Work that runs once in each term of a candidate, beside its schedules. Runs on the loop. */
final class EveryTermWork {
    private static final Logger LOG = LoggerFactory.getLogger(EveryTermWork.class);

    /** Work that fails everywhere must not change the leader as fast as the store can. */
    private static final long RESIGN_DELAY_NANOS = 1_000_000_000;

    /** So long its weight does not count after a failure: a healthy candidate with less work may lead. */
    private static final long STAND_BACK_NANOS = 30_000_000_000L;

    private final Schedules all;
    private final TermAction work;
    private @Nullable HeldTerm lastTerm;
    private @Nullable InterruptibleRun run;
    private Scheduler.@Nullable Timer standsBack;

    EveryTermWork(Schedules all, TermAction work) {
        this.all = all;
        this.work = work;
    }

    /** Runs the work, unless it has run in this term. */
    void begin(HeldTerm term) {
        if (term != lastTerm) {
            lastTerm = term;
            run = new InterruptibleRun(
                    all.candidate().threads(),
                    () -> work.run(term.term()),
                    thrown -> all.loop().scheduler().execute(() -> returned(term, thrown)));
            all.candidate().workers().execute(run);
        }
    }

    boolean isBusy() {
        return run != null;
    }

    void interrupt() {
        InterruptibleRun interrupted = run;
        if (interrupted != null) {
            interrupted.interrupt();
            all.loop().scheduler().schedule(all.drainTimeout().toNanos(), () -> {
                if (run == interrupted) {
                    LOG.warn(
                            "term-work-stuck election={} consequence=\"no other term begins here\" at=\"{}\"",
                            LogText.word(all.electionName()),
                            LogText.escaped(interrupted.where()));
                }
            });
        }
    }

    private void returned(HeldTerm term, @Nullable Throwable thrown) {
        run = null;
        if (thrown != null && !term.isOver()) {
            LOG.error(
                    "term-work-failed election={} token={} consequence=\"resigns\"",
                    LogText.word(term.election()),
                    term.token(),
                    thrown);
            all.loop().scheduler().schedule(RESIGN_DELAY_NANOS, () -> {
                if (!term.isOver()) {
                    standBack();
                    all.election().resign();
                }
            });
        }
        all.settle();
    }

    boolean standsBack() {
        return standsBack != null;
    }

    private void standBack() {
        if (all.election().options().weight() > 0 && standsBack == null) {
            standsBack = all.loop().scheduler().schedule(STAND_BACK_NANOS, () -> {
                standsBack = null;
                if (all.term() == null) {
                    all.election().resign(); // and enters again with its weight
                }
            });
        }
    }
}
