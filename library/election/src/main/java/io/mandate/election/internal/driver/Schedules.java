package io.mandate.election.internal.driver;

import io.mandate.election.ScheduledWork;
import io.mandate.election.TermAction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The schedules of one candidate. They share its terms, and the candidate campaigns as long as one of them is open,
 * whatever fails. Everything runs on the loop unless a method says otherwise.
 */
public final class Schedules {
    private static final Logger LOG = LoggerFactory.getLogger(Schedules.class);

    /** Most open schedules of one candidate: for more jobs, use one schedule that reads them from a table. */
    static final int OPEN_MAX = 1_000;

    /** The delay before campaigning again when the candidate is used for other work. */
    private static final long CAMPAIGN_AGAIN_NANOS = 1_000_000_000;

    private final ElectionDriver election;
    private final Candidate candidate;
    private final StoreLoop loop;
    private final Duration drainTimeout;
    private final List<ScheduleDriver> open = new ArrayList<>();
    private @Nullable HeldTerm term;
    /** The last term, from its begin until {@link Candidate#workReturned} is called. */
    private @Nullable HeldTerm atWork;

    private boolean settling;
    private boolean finishing;
    /** Like {@link #round} guarded by this object, so that an impossible start fails at once. */
    private final Set<String> names = new HashSet<>();

    private @Nullable Round round;

    private volatile @Nullable EveryTermWork everyTerm;

    Schedules(ElectionDriver election) {
        this.election = election;
        this.candidate = election.candidate();
        this.loop = election.loop();
        this.drainTimeout = election.options().drainTimeout();
    }

    ElectionDriver election() {
        return election;
    }

    String electionName() {
        return election.options().name();
    }

    Candidate candidate() {
        return candidate;
    }

    StoreLoop loop() {
        return loop;
    }

    Duration drainTimeout() {
        return drainTimeout;
    }

    /** From any thread. */
    public ScheduleDriver start(ScheduleSettings settings, ScheduledWork work) {
        ScheduleDriver started = new ScheduleDriver(this, settings, work);
        synchronized (this) {
            requireRoomFor(settings.name());
            campaign();
            names.add(settings.name());
        }
        loop.scheduler().execute(() -> {
            open.add(started);
            HeldTerm leads = term;
            if (leads != null && !finishing) {
                started.begin(leads);
            }
            // The last earlier schedule may have left the election meanwhile.
            campaignAgain();
        });
        return started;
    }

    /** Adds the work of every term, which stays until the election is closed. From any thread. */
    public void runInEveryTerm(TermAction work) {
        EveryTermWork added = new EveryTermWork(this, work);
        synchronized (this) {
            if (everyTerm != null) {
                throw new IllegalStateException(
                        "election " + electionName() + " has work for every term already: do both in one");
            }
            campaign();
            everyTerm = added;
        }
        loop.scheduler().execute(() -> {
            if (term != null && !finishing) {
                added.begin(term);
            }
            campaignAgain();
        });
    }

    private void requireRoomFor(String name) {
        if (names.contains(name)) {
            throw new IllegalStateException(
                    "a schedule named '" + name + "' of election " + electionName() + " runs on candidate "
                            + election.options().candidate() + " already: close it, or name this one differently");
        }
        if (names.size() >= OPEN_MAX) {
            throw new IllegalStateException("candidate " + election.options().candidate() + " of election "
                    + electionName() + " has " + OPEN_MAX + " schedules, and may have no more: use another election");
        }
    }

    private synchronized void campaign() {
        if (round == null) {
            Round next = new Round();
            election.begin(next, true);
            round = next;
        }
    }

    private void campaignAgain() {
        if (open.isEmpty() && everyTerm == null) {
            return;
        }
        try {
            campaign();
        } catch (IllegalStateException refused) {
            if (election.isClosed() || loop.isStoreClosed()) {
                List.copyOf(open).forEach(this::end);
            } else {
                LOG.warn("schedules-wait election={} cause=\"{}\"", electionName(), refused.getMessage());
                loop.scheduler().schedule(CAMPAIGN_AGAIN_NANOS, this::campaignAgain);
            }
        }
    }

    /**
     * Releases the term, and leaves the election, if no schedule needs them. Called after every change. It acts in a
     * task of its own, because it ends schedules, and its caller may be in the middle of a step of one or of all.
     */
    void settle() {
        if (!settling) {
            settling = true;
            loop.scheduler().execute(this::settleNow);
        }
    }

    private void settleNow() {
        settling = false;
        for (ScheduleDriver schedule : List.copyOf(open)) {
            if (schedule.isClosing() && !schedule.isBusy()) {
                end(schedule);
            }
        }
        if (atWork != null && (term == null || finishing) && !isBusy()) {
            candidate.workReturned(atWork, false);
            atWork = null;
        }
        Round on = current();
        if (on != null && everyTerm == null && open.stream().allMatch(ScheduleDriver::isClosing)) {
            candidate.abandon(on);
        }
    }

    private boolean isBusy() {
        return open.stream().anyMatch(ScheduleDriver::isBusy) || (everyTerm != null && everyTerm.isBusy());
    }

    private void interruptEveryTermWork() {
        if (everyTerm != null) {
            everyTerm.interrupt();
        }
    }

    private synchronized @Nullable Round current() {
        return round;
    }

    private void end(ScheduleDriver schedule) {
        open.remove(schedule);
        synchronized (this) {
            names.remove(schedule.name());
        }
        Round on = current();
        if (on == null || !open.isEmpty() || everyTerm != null) {
            schedule.end();
        } else {
            // The last schedule is closed only when the candidate has left.
            candidate.abandon(on);
            on.left().thenRun(schedule::end);
        }
    }

    private void finish(HeldTerm asked) {
        if (term == asked) {
            finishing = true;
            open.forEach(ScheduleDriver::finish);
            settle();
        }
    }

    private void left() {
        synchronized (this) {
            round = null;
        }
        campaignAgain();
    }

    /** One campaign, of one or more terms. */
    private final class Round extends Campaign {
        Round() {
            super(candidate.threads());
        }

        @Override
        void began(HeldTerm begun) {
            term = begun;
            atWork = begun;
            finishing = false;
            begun.resignRequested().thenRun(() -> loop.scheduler().execute(() -> finish(begun)));
            if (everyTerm != null) {
                everyTerm.begin(begun);
            }
            open.forEach(schedule -> schedule.begin(begun));
            settle();
        }

        @Override
        void ended() {
            term = null;
            interruptEveryTermWork();
            open.forEach(ScheduleDriver::termOver);
            settle();
        }

        @Override
        void drainOverdue() {
            interruptEveryTermWork();
            open.forEach(ScheduleDriver::drainOverdue);
            settle();
        }

        @Override
        void closeOverdue() {
            // close() waits until the interrupted runs have returned, because they may still write.
        }

        @Override
        void withdraw() {
            // The schedules hold the term.
        }

        @Override
        void complete() {
            loop.scheduler().execute(Schedules.this::left);
        }
    }
}
