package io.mandate.election.internal.elections.candidacy;

import io.mandate.election.TermEnd;
import io.mandate.election.internal.elections.candidacy.CandidacyEffect.Poll.Purpose;
import io.mandate.election.internal.elections.queue.CandidateKeys;
import io.mandate.election.internal.elections.session.HeldLease;
import io.mandate.election.internal.time.Moment;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one candidate: it joins an election's queue, waits until it is first, leads, and leaves. Pure:
 * events in, effects out, no clock, thread or store of its own. Confined to one thread at a time.
 *
 * <p>Each candidate has a key in the store, on its process' lease. The candidate whose key was created first leads, and
 * the version at which the key was created is the fencing token. Every other candidate watches its predecessor, so that
 * the end of a leader wakes one candidate and not all. ZooKeeper's recipes and etcd's {@code concurrency} package use
 * the same algorithm. Candidates of that package can take part in the same election, because they use the same keys.
 *
 * <table>
 *   <caption>Transitions. "Again" means Entering if there is a lease, else Absent; or Out, with the effect left, if the
 *     candidate has resigned.</caption>
 *   <tr><th>state</th><th>event</th><th>next</th><th>effects</th></tr>
 *   <tr><td>Out</td><td>campaign</td><td>again</td><td></td></tr>
 *   <tr><td>Absent</td><td>lease began</td><td>Entering</td><td>enter</td></tr>
 *   <tr><td>Absent</td><td>resign</td><td>Out</td><td>left</td></tr>
 *   <tr><td>Entering</td><td>entered</td><td>Waiting, or Leaving if resigned meanwhile</td><td>poll</td></tr>
 *   <tr><td>Entering</td><td>resign, after one request</td><td>Entering</td><td>withdraw</td></tr>
 *   <tr><td>Entering</td><td>withdrawn, or resign before any request</td><td>again</td><td></td></tr>
 *   <tr><td>Waiting</td><td>polled: first</td><td>Leading</td><td>begin term; watch own key, or all if the
 *   campaign is endless</td></tr>
 *   <tr><td>Waiting</td><td>polled: first, one with {@link Precedence} waits</td><td>Leaving</td><td>remove</td></tr>
 *   <tr><td>Waiting</td><td>polled: the key's hand-over request is outdated</td><td>Leaving</td>
 *   <td>remove</td></tr>
 *   <tr><td>Waiting</td><td>polled: not first</td><td>Waiting, or Leaving if it is not to wait</td><td>watch the one
 *   before, or remove</td></tr>
 *   <tr><td>Waiting</td><td>polled: not there</td><td>again</td><td></td></tr>
 *   <tr><td>Waiting</td><td>polled: there, on no lease</td><td>Leaving, after a poll interval</td><td>remove</td></tr>
 *   <tr><td>Waiting</td><td>resign, or hold off</td><td>Leaving</td><td>remove</td></tr>
 *   <tr><td>Leading</td><td>resign, or polled: a candidate of higher priority waits</td><td>Finishing</td><td>ask to
 *   finish</td></tr>
 *   <tr><td>Leading</td><td>polled: a hand-over is requested, or a better rank waits</td><td>Leading</td>
 *   <td>outranked</td></tr>
 *   <tr><td>Leading, Finishing</td><td>work returned</td><td>Leaving</td><td>end term: resigned; remove</td></tr>
 *   <tr><td>Leading, Finishing</td><td>lease ended</td><td>Draining</td><td>end term</td></tr>
 *   <tr><td>Leading, Finishing</td><td>polled: not there</td><td>Draining</td><td>end term: superseded</td></tr>
 *   <tr><td>Leading, Finishing</td><td>term over</td><td>Draining, with the key</td><td>end term</td></tr>
 *   <tr><td>Draining</td><td>work returned</td><td>Leaving if the key may be there, else again</td><td></td></tr>
 *   <tr><td>Finishing</td><td>drain overdue</td><td>Yielding</td><td>end term: overdue; remove</td></tr>
 *   <tr><td>Draining, with the key</td><td>drain overdue</td><td>Yielding</td><td>remove</td></tr>
 *   <tr><td>Yielding</td><td>removed, or lease ended</td><td>Draining</td><td></td></tr>
 *   <tr><td>Yielding</td><td>work returned</td><td>Leaving</td><td>remove</td></tr>
 *   <tr><td>Leaving</td><td>removed</td><td>again</td><td></td></tr>
 *   <tr><td>Entering, Waiting, Leaving</td><td>lease ended</td><td>again</td><td></td></tr>
 * </table>
 *
 * Other events change nothing. Failed requests are sent again: each can be repeated without harm.
 *
 * <p>One poll of the queue that finds the candidate first is enough to lead: keys that were created earlier and are
 * deleted never come back, and the candidate's own key stays while the lease lives. So the result of an old poll stays
 * valid as long as the lease is valid, which the session knows without a request. If a failover of the store brings a
 * deleted key back, no candidate uses that key, and the store removes it again.
 *
 * <p>A new term of this candidate never begins before the work of the last one has returned, even if it ignores its
 * interruption. A term of another candidate may begin earlier, when the drain is overdue.
 *
 * <p>A late request could create a key after the candidate has left, and this key would stay in the queue as long as
 * the process' lease lives. So if a key was requested more than once, the candidate polls once more after it has left,
 * and every poll removes keys of its own that it does not know.
 */
public final class Candidacy {
    private sealed interface State {
        /** A state in which the candidate's key is in the queue, or is being removed from it. */
        sealed interface Queued extends State {
            QueueEntry entry();
        }

        /** A state with a term. */
        sealed interface Leads extends Queued {}

        /** A state that asks the store to remove the key. */
        sealed interface Removes extends Queued {}

        record Out() implements State {}

        /** The candidate wants to lead, but its process has no lease. */
        record Absent() implements State {}

        /** The candidate is asking the store to create its key. */
        record Entering(String key, HeldLease lease) implements State {}

        record Waiting(QueueEntry entry) implements Queued {}

        record Leading(QueueEntry entry) implements Leads {}

        /** Leading, and the work was asked to finish. */
        record Finishing(QueueEntry entry) implements Leads {}

        /**
         * The term is over and its work has not returned.
         *
         * @param entry empty if the key is deleted
         */
        record Draining(Optional<QueueEntry> entry) implements State {}

        /** Like {@code Draining}, but the key is being removed because the drain timeout has passed. */
        record Yielding(QueueEntry entry) implements Removes {}

        /** The key is being removed, and no work runs. */
        record Leaving(QueueEntry entry) implements Removes {}
    }

    private static final Map<Class<? extends State>, Set<Class<? extends State>>> TRANSITIONS = Map.of(
            State.Out.class, Set.of(State.Out.class, State.Absent.class, State.Entering.class),
            State.Absent.class, Set.of(State.Out.class, State.Absent.class, State.Entering.class),
            State.Entering.class,
                    Set.of(
                            State.Out.class,
                            State.Absent.class,
                            State.Entering.class,
                            State.Waiting.class,
                            State.Leaving.class),
            State.Waiting.class,
                    Set.of(
                            State.Out.class,
                            State.Absent.class,
                            State.Entering.class,
                            State.Leading.class,
                            State.Leaving.class),
            State.Leading.class, Set.of(State.Finishing.class, State.Draining.class, State.Leaving.class),
            State.Finishing.class, Set.of(State.Draining.class, State.Yielding.class, State.Leaving.class),
            State.Draining.class,
                    Set.of(
                            State.Out.class,
                            State.Absent.class,
                            State.Entering.class,
                            State.Draining.class,
                            State.Yielding.class,
                            State.Leaving.class),
            State.Yielding.class, Set.of(State.Draining.class, State.Leaving.class),
            State.Leaving.class, Set.of(State.Out.class, State.Absent.class, State.Entering.class));

    private final CandidacyOptions options;
    private final RequestClock requests;
    private final Precedence precedence;
    private State state = new State.Out();
    /** Whether the candidate campaigns. */
    private boolean wanted;
    /** Whether the candidate waits behind other candidates, instead of leaving the queue. */
    private boolean waits;
    /** Whether the leader was told that it is outranked. */
    private boolean outranked;
    /** The lease of the process; null for none. */
    private @Nullable HeldLease lease;

    /** A candidate that waits does not enter the queue before this moment; null if it was never told to hold off. */
    private @Nullable Moment heldOffUntil;

    private long entries;
    /**
     * How many requests were sent to create the latest key. With more than one, a late request may leave a stray key.
     */
    private int enterRequests;

    public Candidacy(CandidacyOptions options, RandomGenerator random) {
        this.options = options;
        this.requests = new RequestClock(options, random);
        this.precedence = new Precedence(options);
    }

    /**
     * Handles an event, and returns its effects. If a request is scheduled for later, the last effect is a
     * {@link CandidacyEffect.WakeAt}.
     */
    public List<CandidacyEffect> on(CandidacyEvent event, Moment now) {
        Step step = new Step(now);
        step.handle(event);
        step.sendDueRequest();
        return step.effects;
    }

    /** Enters a state that sends no request. */
    private void rest(State next) {
        transition(next);
        requests.stop();
    }

    /** Enters a state that sends requests, and schedules its first request for the moment {@code first}. */
    private void ask(State next, Moment first) {
        transition(next);
        requests.restart(first);
    }

    private void transition(State next) {
        if (!TRANSITIONS.getOrDefault(state.getClass(), Set.of()).contains(next.getClass())) {
            throw new AssertionError(
                    "a candidacy cannot go from " + state.getClass().getSimpleName() + " to "
                            + next.getClass().getSimpleName());
        }
        state = next;
    }

    /** The key that is, or may be, in the store; empty for none. */
    private String ownKey() {
        return switch (state) {
            case State.Out _, State.Absent _ -> "";
            case State.Entering(String key, HeldLease _) -> key;
            case State.Queued queued -> queued.entry().key();
            case State.Draining(Optional<QueueEntry> entry) ->
                entry.map(QueueEntry::key).orElse("");
        };
    }

    /** Handles one event at one moment, and collects its effects. */
    private final class Step {
        private final Moment now;
        private final List<CandidacyEffect> effects = new ArrayList<>();

        Step(Moment now) {
            this.now = now;
        }

        void handle(CandidacyEvent event) {
            switch (event) {
                case CandidacyEvent.Campaign campaign -> campaign(campaign);
                case CandidacyEvent.RequestHandOver(boolean asks) -> requestHandOver(asks);
                case CandidacyEvent.Resign _ -> resign();
                case CandidacyEvent.LeaseBegan(HeldLease begun) -> leaseBegan(begun);
                case CandidacyEvent.LeaseEnded(TermEnd why) -> leaseEnded(why);
                case CandidacyEvent.Entered(long attempt, long creation) -> entered(attempt, creation);
                case CandidacyEvent.Polled(long attempt, List<Entry> listed) -> polled(attempt, listed);
                case CandidacyEvent.TermOver(long token, TermEnd why) -> termOver(token, why);
                case CandidacyEvent.HoldOff(long pauseNanos) -> holdOff(pauseNanos);
                case CandidacyEvent.DrainOverdue _ -> drainOverdue();
                case CandidacyEvent.WorkReturned(boolean done) -> workReturned(done);
                case CandidacyEvent.Removed(long attempt) -> removed(attempt);
                case CandidacyEvent.Failed(long attempt) -> failed(attempt);
                case CandidacyEvent.Withdrawn _ -> withdrawn();
                case CandidacyEvent.Changed _ -> changed();
                case CandidacyEvent.Tick _ -> {} // sendDueRequest runs after every event
            }
        }

        private void campaign(CandidacyEvent.Campaign event) {
            wanted = true;
            waits = event.waits();
            precedence.campaigns(event);
            if (state instanceof State.Out) {
                again();
            }
        }

        private void requestHandOver(boolean asks) {
            precedence.requestHandOver(asks);
            if (state instanceof State.Waiting) {
                requests.changed(now);
            }
        }

        private void resign() {
            wanted = false;
            switch (state) {
                case State.Absent _ -> again();
                case State.Entering _ when enterRequests == 0 -> again();
                case State.Entering _
                when enterRequests == 1 && requests.isPending() -> effects.add(new CandidacyEffect.Withdraw());
                case State.Waiting(QueueEntry entry) -> ask(new State.Leaving(entry), now);
                case State.Leading(QueueEntry entry) -> finish(entry);
                case State.Out _, State.Entering _, State.Finishing _, State.Draining _, State.Removes _ -> {}
            }
        }

        private void leaseBegan(HeldLease begun) {
            if (lease != null) {
                throw new AssertionError("a lease begins while " + Long.toHexString(lease.id()) + " has not ended");
            }
            lease = begun;
            if (state instanceof State.Absent) {
                enter(begun);
            }
        }

        private void leaseEnded(TermEnd why) {
            lease = null;
            switch (state) {
                case State.Leads leads -> endTerm(leads.entry(), why, Optional.empty());
                case State.Draining _, State.Yielding _ -> rest(new State.Draining(Optional.empty()));
                case State.Entering _, State.Waiting _, State.Leaving _ -> again();
                case State.Out _, State.Absent _ -> requests.pause();
            }
        }

        private void entered(long attempt, long creation) {
            if (state instanceof State.Entering entering && requests.counts(attempt)) {
                QueueEntry entry = new QueueEntry(entering.key, creation, entering.lease);
                ask(wanted ? new State.Waiting(entry) : new State.Leaving(entry), now);
            }
        }

        private void polled(long attempt, List<Entry> listed) {
            if (!requests.counts(attempt)) {
                return;
            }
            requests.answered(attempt, now);
            if (state instanceof State.Out) {
                requests.pause();
            }
            List<Entry> candidates = CandidateKeys.among(options.election(), listed);
            removeStrayKeys(listed);
            if (state instanceof State.Waiting waiting) {
                polledWaiting(waiting.entry, listed, candidates);
            } else if (state instanceof State.Leads leads) {
                polledLeading(leads.entry(), candidates);
            }
        }

        private void polledWaiting(QueueEntry entry, List<Entry> listed, List<Entry> candidates) {
            int index = entry.indexIn(candidates);
            precedence.waitsAmong(candidates);
            if (entry.isWithoutLeaseIn(listed)) {
                // The key has lost its lease, so replace it. Wait for a poll interval first, to avoid a busy loop: if
                // the store itself detaches keys from their leases, it will detach the next key too.
                ask(new State.Leaving(entry), requests.nextPoll(now));
            } else if (index < 0 && listed.size() < LeaseStore.LIST_MAX) {
                // The key is missing although the lease is alive, so another client has deleted it. This holds only if
                // the list is below its size limit, because a longer queue is cut off at the end.
                again();
            } else if (index == 0 && !precedence.givesWay(entry, candidates)) {
                lead(entry, candidates);
            } else if (index == 0 || precedence.isOutdated(entry)) {
                ask(new State.Leaving(entry), now);
            } else if (index > 0 && waits) {
                effects.add(new CandidacyEffect.Watch(candidates.get(index - 1).key()));
            } else if (index > 0) {
                wanted = false;
                ask(new State.Leaving(entry), now);
            }
        }

        private void lead(QueueEntry entry, List<Entry> candidates) {
            transition(new State.Leading(entry));
            outranked = false;
            precedence.leads(entry, now);
            effects.add(new CandidacyEffect.Watch(
                    precedence.isEndless() ? CandidateKeys.prefix(options.election()) : entry.key()));
            effects.add(new CandidacyEffect.BeginTerm(entry.creation(), entry.lease()));
            weighClaims(entry, candidates);
        }

        private void polledLeading(QueueEntry entry, List<Entry> candidates) {
            if (entry.indexIn(candidates) < 0) {
                endTerm(entry, TermEnd.SUPERSEDED, Optional.empty());
            } else if (state instanceof State.Leading) {
                weighClaims(entry, candidates);
            }
        }

        private void weighClaims(QueueEntry entry, List<Entry> candidates) {
            Precedence.Claim claim = precedence.strongestClaim(entry, candidates);
            if (claim == Precedence.Claim.URGENT) {
                finish(entry);
            } else if (outranked != (claim == Precedence.Claim.WHEN_IDLE)) {
                outranked = !outranked;
                effects.add(new CandidacyEffect.Outranked(outranked));
            }
        }

        /** Removes this candidate's stray keys, which abandoned requests have created by taking effect late. */
        private void removeStrayKeys(List<Entry> entries) {
            if (lease == null) {
                return;
            }
            String own = options.own(lease.id());
            for (Entry entry : entries) {
                boolean isOwn =
                        entry.key().startsWith(own) && CandidateKeys.canBeCandidate(options.election(), entry.key());
                if (isOwn && !entry.key().equals(ownKey())) {
                    effects.add(
                            new CandidacyEffect.Remove(CandidacyEffect.STRAY_ATTEMPT, entry.key(), entry.creation()));
                }
            }
        }

        private void termOver(long token, TermEnd why) {
            if (state instanceof State.Leads leads && leads.entry().creation() == token) {
                endTerm(leads.entry(), why, Optional.of(leads.entry()));
            }
        }

        private void holdOff(long pauseNanos) {
            heldOffUntil = now.plusNanos(pauseNanos);
            if (state instanceof State.Waiting waiting) {
                wanted &= waits;
                ask(new State.Leaving(waiting.entry), now);
            }
        }

        /**
         * Ends the term, and waits in the state {@code Draining} for the work to return.
         *
         * @param led the entry by which the candidate has led
         * @param left the same entry if its key may still be in the store, and otherwise empty
         */
        private void endTerm(QueueEntry led, TermEnd why, Optional<QueueEntry> left) {
            rest(new State.Draining(left));
            effects.add(new CandidacyEffect.Unwatch());
            effects.add(new CandidacyEffect.EndTerm(led.creation(), why));
        }

        private void finish(QueueEntry led) {
            transition(new State.Finishing(led));
            effects.add(new CandidacyEffect.AskToFinish(led.creation()));
        }

        /**
         * Removes the key, so that the next candidate need not wait any longer. The work still runs, but without a
         * term.
         */
        private void drainOverdue() {
            if (state instanceof State.Finishing finishing) {
                effects.add(new CandidacyEffect.Unwatch());
                effects.add(new CandidacyEffect.EndTerm(finishing.entry.creation(), TermEnd.OVERDUE));
                ask(new State.Yielding(finishing.entry), now);
            } else if (state instanceof State.Draining draining && draining.entry.isPresent()) {
                ask(new State.Yielding(draining.entry.get()), now);
            }
        }

        private void workReturned(boolean done) {
            if (done) {
                wanted = false;
            }
            switch (state) {
                case State.Leads leads -> {
                    effects.add(new CandidacyEffect.Unwatch());
                    effects.add(new CandidacyEffect.EndTerm(leads.entry().creation(), TermEnd.RESIGNED));
                    ask(new State.Leaving(leads.entry()), now);
                }
                case State.Draining(Optional<QueueEntry> left) ->
                    left.ifPresentOrElse(entry -> ask(new State.Leaving(entry), now), this::againWithoutKey);
                case State.Yielding(QueueEntry entry) -> ask(new State.Leaving(entry), now);
                case State.Out _, State.Absent _, State.Entering _, State.Waiting _, State.Leaving _ -> {}
            }
        }

        private void removed(long attempt) {
            if (!requests.counts(attempt)) {
                return;
            }
            if (state instanceof State.Leaving) {
                againWithoutKey();
            } else if (state instanceof State.Yielding) {
                rest(new State.Draining(Optional.empty()));
                pollForStrayKeys();
            }
        }

        private void againWithoutKey() {
            again();
            if (state instanceof State.Out) {
                pollForStrayKeys();
            }
        }

        private void pollForStrayKeys() {
            if (enterRequests > 1) {
                requests.at(now.plusNanos(options.pollNanos()));
            }
        }

        private void failed(long attempt) {
            if (attempt != CandidacyEffect.STRAY_ATTEMPT) {
                requests.failed(attempt, now);
            } else if (state instanceof State.Out || state instanceof State.Draining) {
                // These states have no regular polls, so schedule one more poll to find the stray key again.
                requests.at(requests.nextPoll(now));
            }
        }

        private void withdrawn() {
            if (state instanceof State.Entering) {
                again();
            }
        }

        private void changed() {
            if (state instanceof State.Waiting || state instanceof State.Leads) {
                requests.changed(now);
            }
        }

        private void again() {
            if (!wanted) {
                rest(new State.Out());
                effects.add(new CandidacyEffect.Unwatch());
                effects.add(new CandidacyEffect.Left());
            } else if (lease == null) {
                rest(new State.Absent());
            } else {
                enter(lease);
            }
        }

        private void enter(HeldLease on) {
            entries++;
            enterRequests = 0;
            Moment first = waits && heldOffUntil != null && heldOffUntil.nanosSince(now) > 0 ? heldOffUntil : now;
            ask(new State.Entering(options.key(on.id(), entries, precedence.rank()), on), first);
        }

        /** Emits the request that is due now, if any, and a wake-up for the next one. */
        void sendDueRequest() {
            requests.takeDue(now).ifPresent(attempt -> effects.add(request(attempt)));
            requests.due().ifPresent(when -> effects.add(new CandidacyEffect.WakeAt(when)));
        }

        private CandidacyEffect request(long attempt) {
            return switch (state) {
                case State.Entering(String key, HeldLease on) -> {
                    enterRequests++;
                    yield new CandidacyEffect.Enter(attempt, key, on.id());
                }
                case State.Removes removes ->
                    new CandidacyEffect.Remove(
                            attempt, removes.entry().key(), removes.entry().creation());
                case State.Waiting _ -> new CandidacyEffect.Poll(attempt, waits ? Purpose.WAIT : Purpose.TRY);
                case State.Out _, State.Absent _, State.Leads _, State.Draining _ ->
                    new CandidacyEffect.Poll(attempt, Purpose.CHECK);
            };
        }
    }
}
