package io.mandate.election.internal.jobs.driver;

import io.mandate.election.ElectionHealth;
import io.mandate.election.TermAction;
import io.mandate.election.internal.elections.candidate.Candidate;
import io.mandate.election.internal.elections.candidate.ElectionDriver;
import io.mandate.election.internal.elections.candidate.ElectionOptions;
import io.mandate.election.internal.elections.candidate.HeldTerm;
import io.mandate.election.internal.jobs.machine.JobsEvent;
import io.mandate.election.internal.threads.InterruptibleRun;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.LogText;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@code Election.runInEveryTerm}: starts the work on a worker thread when a term begins, and interrupts it
 * when the term ends or the drain timeout passes. If the work fails, the candidate resigns so that another one can try.
 * Runs on the loop.
 */
final class EveryTermWork {
    private static final Logger LOG = LoggerFactory.getLogger(EveryTermWork.class);

    /** Delays resigning, so that work which fails on every candidate does not cause rapid leader changes. */
    private static final long RESIGN_DELAY_NANOS = 1_000_000_000;

    /**
     * How long the candidate campaigns with weight 0 after a failure, so that a healthy candidate with less work can
     * lead.
     */
    private static final long STAND_BACK_NANOS = 30_000_000_000L;

    private final ElectionDriver election;
    private final Candidate candidate;
    private final ElectionOptions options;
    private final Scheduler scheduler;
    private final Consumer<JobsEvent> jobs;
    private final TermAction work;
    private @Nullable InterruptibleRun run;
    private Scheduler.@Nullable Timer standsBack;

    EveryTermWork(ElectionDriver election, Consumer<JobsEvent> jobs, TermAction work) {
        this.election = election;
        this.candidate = election.candidate();
        this.options = election.options();
        this.scheduler = election.loop().scheduler();
        this.jobs = jobs;
        this.work = work;
    }

    /** Runs the work. Called once in each term. */
    void begin(HeldTerm term) {
        run = new InterruptibleRun(
                candidate.threads(),
                () -> work.run(term.term()),
                thrown -> scheduler.execute(() -> returned(term, thrown)));
        jobs.accept(new JobsEvent.TermWorkChanged(true));
        candidate.execute(run);
    }

    void interrupt() {
        InterruptibleRun interrupted = run;
        if (interrupted != null) {
            interrupted.interrupt();
            scheduler.schedule(options.drainTimeout().toNanos(), () -> {
                if (run == interrupted) {
                    LOG.warn(
                            "term-work-stuck election={} consequence=\"no other term begins here\" at=\"{}\"",
                            LogText.word(options.name()),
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
            scheduler.schedule(RESIGN_DELAY_NANOS, () -> {
                if (!term.isOver()) {
                    standBack();
                    election.resign();
                }
            });
        }
        jobs.accept(new JobsEvent.TermWorkChanged(false));
    }

    boolean isRunning() {
        return run != null;
    }

    boolean standsBack() {
        return standsBack != null;
    }

    private void standBack() {
        if (options.weight() > 0 && standsBack == null) {
            standsBack = scheduler.schedule(STAND_BACK_NANOS, () -> {
                standsBack = null;
                if (candidate.state() != ElectionHealth.State.LEADING) {
                    election.resign(); // The candidate then campaigns again, with its own weight.
                }
            });
        }
    }
}
