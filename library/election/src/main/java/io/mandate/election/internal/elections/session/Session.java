package io.mandate.election.internal.elections.session;

import io.mandate.election.TermEnd;
import io.mandate.election.internal.time.Moment;
import io.mandate.election.spi.retry.Backoff;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The state machine that acquires, renews and replaces the lease which a process's elections share. Pure: events in,
 * effects out, no clock, thread or store of its own. Confined to one thread at a time.
 *
 * <table>
 *   <caption>Transitions. Before any event, a lease whose deadline has passed ends: it is given back, and another one
 *   is requested.</caption>
 *   <tr><th>state</th><th>event</th><th>next</th><th>effects</th></tr>
 *   <tr><td>Idle</td><td>open</td><td>Asking</td><td>grant</td></tr>
 *   <tr><td>Asking</td><td>granted, in time</td><td>Held</td><td>revoke the lease before, if its deadline had passed;
 *       began</td></tr>
 *   <tr><td>Asking</td><td>granted, too late to renew</td><td>Asking</td><td>revoke; grant after the pause</td></tr>
 *   <tr><td>Asking</td><td>failed</td><td>Asking</td><td>grant after the pause since the last one</td></tr>
 *   <tr><td>Asking</td><td>tick, pause over or answer overdue</td><td>Asking</td><td>grant</td></tr>
 *   <tr><td>Held</td><td>renewed</td><td>Held</td><td>extended</td></tr>
 *   <tr><td>Held</td><td>failed</td><td>Held</td><td>renew after a short pause</td></tr>
 *   <tr><td>Held</td><td>not found</td><td>Asking</td><td>ended; grant</td></tr>
 *   <tr><td>Held</td><td>tick, renewal due or answer overdue; renew now</td><td>Held</td><td>renew</td></tr>
 *   <tr><td>Held</td><td>tick, no renewal for two thirds of the time</td><td>Held</td><td>endangered</td></tr>
 *   <tr><td>Held</td><td>give up</td><td>Asking</td><td>ended; revoke; grant after a pause</td></tr>
 *   <tr><td>Held</td><td>close</td><td>Closed</td><td>ended; revoke</td></tr>
 *   <tr><td>Idle, Asking</td><td>close</td><td>Closed</td><td></td></tr>
 *   <tr><td>not Asking</td><td>granted</td><td>the same</td><td>revoke: the answer to an abandoned request</td></tr>
 * </table>
 *
 * Other events change nothing: they answer requests of a state that is over.
 *
 * <p>A renewal without an answer is sent again rather than waited for, and each answer counts from when its own request
 * was sent. So the lease survives a slow store, as long as the answers arrive before the deadline.
 */
public final class Session {
    private static final long GRANT_PAUSE_NANOS_MIN = 100_000_000;
    /** The smallest value at which the backoff between grants is capped, however short the TTL is. */
    private static final long GRANT_PAUSE_NANOS_LOW = 1_000_000_000;

    private static final long GRANT_PAUSE_NANOS_MAX = 5_000_000_000L;

    private sealed interface State {
        record Idle() implements State {}

        /**
         * A lease is requested.
         *
         * @param grants the number of grant requests so far; each lengthens the pause before the next request
         * @param next when a grant is due
         * @param endedLeaseId the previous lease, whose deadline has passed; 0 for none
         */
        record Asking(SentRequests sent, int grants, Moment next, long endedLeaseId) implements State {}

        /**
         * There is a lease.
         *
         * @param renewed when the last successful request was sent: the deadline counts from then
         * @param warned whether {@link SessionEffect.Endangered} was sent since
         * @param next when a renewal is due
         */
        record Held(long leaseId, Deadline deadline, Moment renewed, boolean warned, SentRequests sent, Moment next)
                implements State {
            Held next(Moment when) {
                return new Held(leaseId, deadline, renewed, warned, sent, when);
            }

            Held sent(SentRequests requests) {
                return new Held(leaseId, deadline, renewed, warned, requests, next);
            }

            Held asWarned() {
                return new Held(leaseId, deadline, renewed, true, sent, next);
            }
        }

        record Closed() implements State {}
    }

    private static final Map<Class<? extends State>, Set<Class<? extends State>>> TRANSITIONS = Map.of(
            State.Idle.class, Set.of(State.Asking.class, State.Closed.class),
            State.Asking.class, Set.of(State.Asking.class, State.Held.class, State.Closed.class),
            State.Held.class, Set.of(State.Held.class, State.Asking.class, State.Closed.class),
            State.Closed.class, Set.of());

    private final SessionOptions options;
    private final RandomGenerator random;
    private State state = new State.Idle();
    private long attempts;
    /** The number of renewals that have failed since the last successful renewal or the last {@code RenewNow} event. */
    private int failures;

    private Moment lastEvent = new Moment(0, 0);

    /**
     * A session without a lease.
     *
     * @param random the source of jitter, which keeps processes from all retrying at once after an outage of the store
     */
    public Session(SessionOptions options, RandomGenerator random) {
        this.options = options;
        this.random = random;
    }

    /**
     * Handles an event, and returns its effects. Unless the session is idle or closed, the last effect is a
     * {@link SessionEffect.WakeAt}.
     */
    public List<SessionEffect> on(SessionEvent event, Moment now) {
        Step step = new Step(now);
        step.endIfOver();
        lastEvent = now;
        step.handle(event);
        step.sendDueRequests();
        return step.effects;
    }

    /** Whether the session is closed, and so never requests or renews a lease again. */
    public boolean isClosed() {
        return state instanceof State.Closed;
    }

    private void become(State next) {
        if (!TRANSITIONS.getOrDefault(state.getClass(), Set.of()).contains(next.getClass())) {
            throw new AssertionError(
                    "a session cannot go from " + state.getClass().getSimpleName() + " to "
                            + next.getClass().getSimpleName());
        }
        state = next;
    }

    /** Handles one event at one moment, and collects its effects. */
    private final class Step {
        private final Moment now;
        private final List<SessionEffect> effects = new ArrayList<>();

        Step(Moment now) {
            this.now = now;
        }

        void handle(SessionEvent event) {
            switch (event) {
                case SessionEvent.Open _ -> open();
                case SessionEvent.Granted granted -> granted(granted);
                case SessionEvent.Renewed renewed -> renewed(renewed);
                case SessionEvent.NotFound(long attempt) -> notFound(attempt);
                case SessionEvent.Failed(long attempt) -> failed(attempt);
                case SessionEvent.RenewNow _ -> renewNow();
                case SessionEvent.GiveUp _ -> giveUp();
                case SessionEvent.Close _ -> close();
                case SessionEvent.Tick _ -> {} // sendDueRequests runs after every event
            }
        }

        void endIfOver() {
            if (state instanceof State.Held held && held.deadline.hasPassed(now)) {
                boolean paused =
                        held.deadline.passedInSuspension(now) || now.nanosSince(lastEvent) > options.standstillNanos();
                effects.add(new SessionEffect.Ended(held.leaseId, paused ? TermEnd.PAUSED : TermEnd.STORE_UNREACHABLE));
                // Revoke the lease, because the store may keep it a little longer, and the next candidates would wait
                // for its end.
                effects.add(new SessionEffect.Revoke(held.leaseId));
                ask(held.leaseId);
            }
        }

        private void ask(long endedLeaseId) {
            become(new State.Asking(SentRequests.NONE, 0, now, endedLeaseId));
        }

        private void open() {
            if (state instanceof State.Idle) {
                ask(0);
            }
        }

        private void granted(SessionEvent.Granted event) {
            Optional<Moment> sent =
                    state instanceof State.Asking asking ? asking.sent.sent(event.attempt()) : Optional.empty();
            Optional<Deadline> deadline = sent.map(when -> Deadline.of(when, event.ttlMillis(), options.driftBound()));
            if (sent.isEmpty() || deadline.isEmpty() || isTooLate(deadline.get())) {
                effects.add(new SessionEffect.Revoke(event.leaseId()));
                return;
            }
            if (state instanceof State.Asking asking && asking.endedLeaseId != 0) {
                // Revoke the previous lease again, because the store was probably unreachable when that lease ended.
                effects.add(new SessionEffect.Revoke(asking.endedLeaseId));
            }
            become(new State.Held(
                    event.leaseId(), deadline.get(), sent.get(), false, SentRequests.NONE, nextRenewal(sent.get())));
            effects.add(new SessionEffect.Began(event.leaseId(), deadline.get()));
        }

        /**
         * Whether a grant came too late to use. A store that takes two thirds of the TTL for a grant would not renew
         * the lease in time. Using the lease would only add requests to the store's backlog: for its keys, its renewals
         * and its replacement. A later grant request may already be waiting in that backlog.
         */
        private boolean isTooLate(Deadline granted) {
            return granted.remainingNanos(now) <= options.renewalIntervalNanos();
        }

        private Moment nextRenewal(Moment renewed) {
            return renewed.plusNanos(options.renewalIntervalNanos());
        }

        private void renewed(SessionEvent.Renewed event) {
            if (state instanceof State.Held held) {
                held.sent.sent(event.attempt()).ifPresent(sent -> {
                    Deadline deadline = Deadline.of(sent, event.ttlMillis(), options.driftBound());
                    failures = 0;
                    SentRequests unanswered = held.sent.after(event.attempt());
                    become(new State.Held(held.leaseId, deadline, sent, false, unanswered, nextRenewal(sent)));
                    effects.add(new SessionEffect.Extended(held.leaseId, deadline));
                });
            }
        }

        private void notFound(long attempt) {
            if (state instanceof State.Held held && held.sent.sent(attempt).isPresent()) {
                effects.add(new SessionEffect.Ended(held.leaseId, TermEnd.REVOKED));
                ask(0);
            }
        }

        private void failed(long attempt) {
            if (state instanceof State.Asking asking) {
                become(new State.Asking(asking.sent.without(attempt), asking.grants, asking.next, asking.endedLeaseId));
            } else if (state instanceof State.Held held
                    && held.sent.sent(attempt).isPresent()) {
                boolean isLatest = attempt == attempts;
                Moment next = isLatest ? now.plusNanos(options.retryNanos(failures++)) : held.next;
                become(held.sent(held.sent.without(attempt)).next(next));
            }
        }

        private void renewNow() {
            if (state instanceof State.Held held) {
                failures = 0;
                become(held.next(now));
            }
        }

        /**
         * Ends and revokes the lease, and requests a new lease after a pause. The pause keeps a bug that recurs with
         * each lease from flooding the store.
         */
        private void giveUp() {
            if (state instanceof State.Held held) {
                effects.add(new SessionEffect.Ended(held.leaseId, TermEnd.REVOKED));
                effects.add(new SessionEffect.Revoke(held.leaseId));
                become(new State.Asking(SentRequests.NONE, 1, now.plusNanos(pauseNanos(0)), held.leaseId));
            }
        }

        private void close() {
            if (state instanceof State.Held held) {
                effects.add(new SessionEffect.Ended(held.leaseId, TermEnd.RESIGNED));
                effects.add(new SessionEffect.Revoke(held.leaseId));
            }
            if (!isClosed()) {
                become(new State.Closed());
            }
        }

        /** Sends the grant or renewal that is due, warns if the lease is endangered, and schedules the next wake-up. */
        void sendDueRequests() {
            switch (state) {
                case State.Asking asking -> keepAsking(asking);
                case State.Held held -> keepHolding(held);
                case State.Idle _, State.Closed _ -> {}
            }
        }

        private void keepAsking(State.Asking asking) {
            State.Asking sent = asking.next.nanosSince(now) <= 0 ? sendGrant(asking) : asking;
            effects.add(new SessionEffect.WakeAt(now.plusNanos(sent.next.nanosSince(now))));
        }

        private void keepHolding(State.Held held) {
            State.Held sent = held.next.nanosSince(now) <= 0 ? sendRenewal(held) : held;
            State.Held warned = warnIfEndangered(sent);
            long idleNanos = Math.min(warned.next.nanosSince(now), warned.deadline.remainingNanos(now));
            if (!warned.warned) {
                idleNanos = Math.min(idleNanos, untilEndangeredNanos(warned));
            }
            effects.add(new SessionEffect.WakeAt(now.plusNanos(idleNanos)));
        }

        /**
         * Sends a grant request, and schedules the next request with backoff, because each unanswered request may have
         * created a lease.
         */
        private State.Asking sendGrant(State.Asking asking) {
            attempts++;
            effects.add(new SessionEffect.Grant(attempts, options.ttlMillis()));
            State.Asking sent = new State.Asking(
                    asking.sent.with(attempts, now),
                    asking.grants + 1,
                    now.plusNanos(pauseNanos(asking.grants)),
                    asking.endedLeaseId);
            become(sent);
            return sent;
        }

        private State.Held sendRenewal(State.Held held) {
            attempts++;
            effects.add(new SessionEffect.Renew(attempts, held.leaseId));
            State.Held sent = held.sent(held.sent.with(attempts, now)).next(now.plusNanos(options.answerNanosMax()));
            become(sent);
            return sent;
        }

        /**
         * Returns the pause before the next grant. The pause doubles with each failed grant, and has a jitter of 25% in
         * either direction. It is capped at half a TTL, but at no less than 1 s and no more than 5 s. With half a TTL,
         * grants are already rarer than renewals were. Longer pauses would only make the members of a workload return
         * one by one after an outage.
         */
        private long pauseNanos(int grantsBefore) {
            long firstNanos = Math.max(GRANT_PAUSE_NANOS_MIN, options.answerNanosMax());
            long longestNanos = Math.clamp(options.standstillNanos(), GRANT_PAUSE_NANOS_LOW, GRANT_PAUSE_NANOS_MAX);
            return Backoff.ofNanos(firstNanos, longestNanos)
                    .pauseAroundBound(grantsBefore, random)
                    .toNanos();
        }

        private State.Held warnIfEndangered(State.Held held) {
            if (held.warned || untilEndangeredNanos(held) > 0) {
                return held;
            }
            effects.add(new SessionEffect.Endangered(held.leaseId, held.deadline.remainingNanos(now)));
            State.Held warned = held.asWarned();
            become(warned);
            return warned;
        }

        /**
         * Returns the time until the lease is endangered, which is two thirds of the TTL after the last renewal. The
         * next renewal is due after one third.
         */
        private long untilEndangeredNanos(State.Held held) {
            return held.renewed.plusNanos(2 * options.renewalIntervalNanos()).nanosSince(now);
        }
    }
}
