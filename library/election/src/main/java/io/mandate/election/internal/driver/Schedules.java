package io.mandate.election.internal.driver;

import io.mandate.election.ScheduledWork;
import io.mandate.election.TermAction;
import io.mandate.election.internal.job.JobChanges;
import io.mandate.election.spi.retry.LogText;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The schedules of one candidate, and its work for every term. They share its terms, and the candidate campaigns as
 * long as one of them is open, whatever fails. Everything runs on the loop unless a method says otherwise.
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
    private final SpreadSchedules spread;
    private final List<ScheduleDriver> open = new ArrayList<>();
    /** Completes when the candidate or its store is closed, and no schedule is open. */
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private @Nullable HeldTerm term;
    /** The last term, from its begin until {@link Candidate#workReturned} is called. */
    private @Nullable HeldTerm atWork;

    private @Nullable HandOver handOver;
    private @Nullable JobChanges changes;
    private boolean settling;
    private boolean asksForTurn;
    private boolean closing;
    /** Like the next two guarded by this object, so that an impossible start fails at once. */
    private final Set<String> names = new HashSet<>();

    private @Nullable Round round;
    private boolean used;

    private volatile @Nullable EveryTermWork everyTerm;

    Schedules(ElectionDriver election) {
        this.election = election;
        this.candidate = election.candidate();
        this.loop = election.loop();
        this.spread = new SpreadSchedules(election);
    }

    ElectionDriver election() {
        return election;
    }

    public String electionName() {
        return election.options().name();
    }

    Candidate candidate() {
        return candidate;
    }

    StoreLoop loop() {
        return loop;
    }

    Duration drainTimeout() {
        return election.options().drainTimeout();
    }

    /** The present term. */
    @Nullable
    HeldTerm term() {
        return term;
    }

    /** From any thread. */
    public synchronized ScheduleDriver start(ScheduleSettings settings, ScheduledWork work) {
        if (!settings.spread()) {
            return startHere(settings, work, () -> {});
        }
        requireRoomFor(settings.name());
        ScheduleDriver started = spread.start(settings, work, () -> release(settings.name()));
        names.add(settings.name());
        used = true;
        return started;
    }

    /**
     * Starts a schedule in this election. From any thread.
     *
     * @param stopped called before the schedule counts as closed
     */
    synchronized ScheduleDriver startHere(ScheduleSettings settings, ScheduledWork work, Runnable stopped) {
        requireRoomFor(settings.name());
        ScheduleDriver started = new ScheduleDriver(this, settings, work, () -> {
            release(settings.name());
            stopped.run();
        });
        if (settings.isReadyAtOnce()) {
            campaign();
        }
        names.add(settings.name());
        used = true;
        if (settings.enabled()) {
            election.keepJvmAliveUntil(started.whenClosed());
        }
        loop.scheduler().execute(() -> {
            open.add(started);
            started.open();
        });
        return started;
    }

    /** Adds the work of every term, which stays until the election is closed. From any thread. */
    public synchronized void runInEveryTerm(TermAction work) {
        if (everyTerm != null) {
            throw new IllegalStateException(
                    "election " + electionName() + " has work for every term already: do both in one");
        }
        campaign();
        EveryTermWork added = new EveryTermWork(this, work);
        everyTerm = added;
        used = true;
        election.keepJvmAliveUntil(ended);
        loop.scheduler().execute(() -> {
            if (term != null && !isResigning()) {
                added.begin(term);
            }
            campaignAgain();
        });
    }

    private void requireRoomFor(String name) {
        election.requireOpen();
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

    private synchronized void release(String name) {
        names.remove(name);
    }

    private synchronized void campaign() {
        if (round == null) {
            Round next = new Round();
            election.begin(next, true);
            round = next;
        }
    }

    private synchronized @Nullable Round current() {
        return round;
    }

    private boolean hasWork() {
        return everyTerm != null || open.stream().anyMatch(ScheduleDriver::isActive);
    }

    void campaignAgain() {
        if (closing || !hasWork()) {
            return;
        }
        try {
            campaign();
        } catch (IllegalStateException refused) {
            if (election.isClosed() || loop.isStoreClosed()) {
                close();
            } else {
                LOG.warn(
                        "schedules-wait election={} cause=\"{}\"",
                        LogText.word(electionName()),
                        LogText.escaped(refused.getMessage()));
                loop.scheduler().schedule(CAMPAIGN_AGAIN_NANOS, this::campaignAgain);
            }
        }
    }

    /** The candidate is closed. Completes when all runs have returned, also those of earlier terms. From any thread. */
    synchronized CompletableFuture<Void> closeAsync() {
        if (!used) {
            return CompletableFuture.completedFuture(null);
        }
        loop.scheduler().execute(this::close);
        return CompletableFuture.allOf(ended, spread.closeAsync());
    }

    private void close() {
        closing = true;
        open.forEach(ScheduleDriver::close);
        settle();
    }

    boolean mayBegin(Instant due) {
        return handOver != null && handOver.allows(due);
    }

    /** Lets another candidate lead as soon as no run is under way. */
    void handOverSoon() {
        if (handOver != null) {
            handOver.wanted(true);
        }
    }

    private boolean isResigning() {
        return handOver != null && handOver.isResigning();
    }

    /**
     * Does what follows from the state of all schedules. Called after every change. It acts in a task of its own,
     * because its caller may be in the middle of a step of one schedule or of all.
     */
    void settle() {
        if (!settling) {
            settling = true;
            loop.scheduler().execute(this::settleNow);
        }
    }

    private void settleNow() {
        settling = false;
        open.stream()
                .filter(schedule -> schedule.isClosing() && !schedule.isBusy())
                .toList()
                .forEach(this::end);
        settleTerm();
        boolean asks = open.stream().anyMatch(ScheduleDriver::asksForTurn);
        if (asks != asksForTurn) {
            asksForTurn = asks;
            candidate.askForTurn(asks);
        }
        if (closing && open.isEmpty()) {
            ended.complete(null);
        }
    }

    private void settleTerm() {
        Round on = current();
        if (on != null && handOver != null && handOver.isDue()) {
            handOver.resign();
            candidate.abandon(on);
        } else if (on != null && !hasWork()) {
            candidate.abandon(on);
        }
        if (atWork != null && (term == null || isResigning()) && !keepsTerm()) {
            open.forEach(schedule -> schedule.leader().ifPresent(JobLeader::stop));
            candidate.workReturned(atWork, false);
            atWork = null;
        } else if (atWork != null) {
            open.forEach(schedule -> schedule.leader().ifPresent(JobLeader::goOn));
        }
        if (changes == null && term != null && !open.isEmpty()) {
            changes = new JobChanges(
                    loop.lanes().polls(),
                    loop.scheduler(),
                    open.get(0).settings().keys().election(),
                    this::changed);
        }
    }

    /** A run that is stuck after the end of its term keeps only its own job from the next one. */
    private boolean keepsTerm() {
        return open.stream()
                        .anyMatch(schedule ->
                                schedule.isBusy() && (schedule.leader().isPresent() || !schedule.isStuck()))
                || (everyTerm != null && everyTerm.isBusy());
    }

    private void changed(String name) {
        open.stream()
                .filter(schedule -> schedule.name().equals(name))
                .forEach(schedule -> schedule.leader().ifPresent(JobLeader::changed));
    }

    private void end(ScheduleDriver schedule) {
        open.remove(schedule);
        schedule.stop();
        Round on = current();
        if (on == null || hasWork() || open.stream().anyMatch(ScheduleDriver::isBusy)) {
            schedule.end();
        } else {
            // The last schedule is closed only when the candidate has left.
            candidate.abandon(on);
            on.left().thenRun(schedule::end);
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
        boolean isEndless() {
            return true;
        }

        @Override
        int weight() {
            return everyTerm != null && everyTerm.standsBack()
                    ? 0
                    : election.options().weight();
        }

        @Override
        void began(HeldTerm begun) {
            term = begun;
            atWork = begun;
            handOver = new HandOver(loop.scheduler(), open, Schedules.this::settle);
            if (everyTerm != null) {
                everyTerm.begin(begun);
            }
            open.forEach(ScheduleDriver::takeRole);
            settle();
        }

        @Override
        void outranked(boolean outranked) {
            if (handOver != null) {
                handOver.wanted(outranked);
            }
        }

        @Override
        void askedToFinish() {
            if (handOver != null) {
                handOver.resign();
            }
            settle();
        }

        @Override
        void ended() {
            term = null;
            outranked(false);
            handOver = null;
            if (changes != null) {
                changes.close();
                changes = null;
            }
            if (everyTerm != null) {
                everyTerm.interrupt();
            }
            open.forEach(ScheduleDriver::termOver);
            settle();
        }

        @Override
        void drainOverdue() {
            if (everyTerm != null) {
                everyTerm.interrupt();
            }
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
