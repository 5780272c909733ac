package io.mandate.election.transcript;

import io.mandate.election.internal.elections.candidacy.Candidacy;
import io.mandate.election.internal.elections.candidacy.CandidacyEffect;
import io.mandate.election.internal.elections.candidacy.CandidacyEvent;
import io.mandate.election.internal.elections.candidacy.CandidacyOptions;
import io.mandate.election.internal.elections.session.HeldLease;
import io.mandate.election.internal.elections.session.Session;
import io.mandate.election.internal.elections.session.SessionEffect;
import io.mandate.election.internal.elections.session.SessionEvent;
import io.mandate.election.internal.elections.session.SessionOptions;
import io.mandate.election.internal.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * One process with its session and one candidate, on a {@link Timeline}. Each request takes effect in the store and is
 * answered after {@value #ANSWER_MILLIS} ms, unless a fault says otherwise.
 */
final class TranscriptHost {
    private static final long ANSWER_MILLIS = 10;
    private static final long TIMEOUT_MILLIS = 500;
    private static final long TTL_MILLIS = 3_000;
    private static final Pattern DEADLINE = Pattern.compile("Deadline\\[onMonotonicNanos=(\\d+), onWallNanos=\\d+]");
    private static final Pattern ENTRY =
            Pattern.compile("Entry\\[key=([^,]+), value=\\w+, version=\\d+, creation=(\\d+), leaseId=\\d+]");

    private final String name;
    private final Timeline time;
    private final TranscriptStore store;
    private final Consumer<String> log;
    private final Session session;
    private final Candidacy candidacy;
    private final Set<String> lostAnswers = new HashSet<>();
    private final List<Runnable> whenResumed = new ArrayList<>();
    private String watched = "";
    private boolean paused;
    private boolean cutOff;
    private long sessionWake;
    private long candidacyWake;

    TranscriptHost(String name, int number, int priority, Timeline time, TranscriptStore store, Consumer<String> log) {
        this.name = name;
        this.time = time;
        this.store = store;
        this.log = log;
        SplittableRandom random = new SplittableRandom(number);
        this.session = new Session(SessionOptions.of(Duration.ofMillis(TTL_MILLIS), 0.01), random);
        this.candidacy = new Candidacy(
                new CandidacyOptions("billing", number, priority, OptionalInt.empty(), 10_000 * 1_000_000L, ""),
                random);
        store.watch(key -> time.plan(
                ANSWER_MILLIS,
                () -> receive(() -> {
                    if (key.equals(watched)) {
                        candidate(new CandidacyEvent.Changed());
                    }
                })));
    }

    void campaign() {
        session(new SessionEvent.Open());
        candidate(new CandidacyEvent.Campaign(true, false, 0));
    }

    void resign() {
        candidate(new CandidacyEvent.Resign());
    }

    void workReturned(boolean done) {
        candidate(new CandidacyEvent.WorkReturned(done));
    }

    void drainOverdue() {
        candidate(new CandidacyEvent.DrainOverdue());
    }

    void pause() {
        paused = true;
    }

    void resume() {
        paused = false;
        List.copyOf(whenResumed).forEach(Runnable::run);
        whenResumed.clear();
    }

    /** Requests have no effect, and no answer or watch notification arrives. */
    void cutOff(boolean isCutOff) {
        cutOff = isCutOff;
    }

    /** The next request of this kind takes effect, and its answer is lost. */
    void loseAnswerOf(String request) {
        lostAnswers.add(request);
    }

    /** A record as a line of the transcript: keys with their creations, and deadlines in milliseconds. */
    private static String words(Record step) {
        return ENTRY.matcher(DEADLINE.matcher(step.toString()).replaceAll(TranscriptHost::millis))
                .replaceAll("$1@$2")
                .replaceFirst("^(\\w+)\\[(.*)]$", "$1 $2")
                .strip();
    }

    private static String millis(MatchResult nanos) {
        return Long.parseLong(nanos.group(1)) / 1_000_000 + " ms";
    }

    private void session(SessionEvent event) {
        log.accept(name + " session   <- " + words((Record) event));
        sessionEffects(session.on(event, time.now()));
    }

    private void sessionEffects(List<SessionEffect> effects) {
        for (SessionEffect effect : effects) {
            if (!(effect instanceof SessionEffect.WakeAt)) {
                log.accept(name + " session   -> " + words((Record) effect));
            }
            perform(effect);
        }
    }

    private void candidate(CandidacyEvent event) {
        log.accept(name + " candidate <- " + words((Record) event));
        candidateEffects(candidacy.on(event, time.now()));
    }

    private void candidateEffects(List<CandidacyEffect> effects) {
        for (CandidacyEffect effect : effects) {
            if (!(effect instanceof CandidacyEffect.WakeAt)) {
                log.accept(name + " candidate -> " + words((Record) effect));
            }
            perform(effect);
        }
    }

    /** Runs now, or when the process is resumed. */
    private void receive(Runnable action) {
        if (paused) {
            whenResumed.add(action);
        } else if (!cutOff) {
            action.run();
        }
    }

    /**
     * @param request its kind, for faults
     * @param effect what it does to the store; the result is run when the answer arrives
     */
    private void send(String request, Supplier<Runnable> effect) {
        if (cutOff) {
            return;
        }
        boolean lost = lostAnswers.remove(request);
        time.plan(ANSWER_MILLIS / 2, () -> {
            Runnable answer = effect.get();
            if (!lost) {
                time.plan(ANSWER_MILLIS / 2, () -> receive(answer));
            }
        });
    }

    private long delayMillis(Moment when) {
        return (when.nanosSince(time.now()) + 999_999) / 1_000_000;
    }

    private void perform(SessionEffect effect) {
        switch (effect) {
            case SessionEffect.Grant(long attempt, long ttlMillis) ->
                send("Grant", () -> {
                    long lease = store.grant(ttlMillis);
                    return () -> session(new SessionEvent.Granted(attempt, lease, ttlMillis));
                });
            case SessionEffect.Renew(long attempt, long leaseId) ->
                send("Renew", () -> {
                    SessionEvent answer = store.renew(leaseId, TTL_MILLIS)
                            ? new SessionEvent.Renewed(attempt, TTL_MILLIS)
                            : new SessionEvent.NotFound(attempt);
                    return () -> session(answer);
                });
            case SessionEffect.Revoke(long leaseId) ->
                send("Revoke", () -> {
                    store.revoke(leaseId);
                    return () -> {};
                });
            case SessionEffect.Began began ->
                candidate(new CandidacyEvent.LeaseBegan(
                        new HeldLease(began.leaseId(), began.deadline(), time.now(), Long.MAX_VALUE)));
            case SessionEffect.Ended ended -> candidate(new CandidacyEvent.LeaseEnded(ended.why()));
            case SessionEffect.WakeAt(Moment when) -> wakeSessionAt(when);
            case SessionEffect.Extended _, SessionEffect.Endangered _ -> {}
        }
    }

    private void wakeSessionAt(Moment when) {
        long wake = ++sessionWake;
        time.plan(
                delayMillis(when),
                () -> receiveTick(() -> {
                    if (wake == sessionWake) {
                        sessionEffects(session.on(new SessionEvent.Tick(), time.now()));
                    }
                }));
    }

    /** Ticks come from the process itself: also when it is cut off. */
    private void receiveTick(Runnable tick) {
        if (paused) {
            whenResumed.add(tick);
        } else {
            tick.run();
        }
    }

    private void perform(CandidacyEffect effect) {
        switch (effect) {
            case CandidacyEffect.Enter enter -> enter(enter);
            case CandidacyEffect.Poll poll -> poll(poll);
            case CandidacyEffect.Remove remove -> remove(remove);
            case CandidacyEffect.Watch(String key) -> watched = key;
            case CandidacyEffect.Unwatch _ -> watched = "";
            case CandidacyEffect.BeginTerm(long token, HeldLease _) -> log.accept(name + " LEADS with token " + token);
            case CandidacyEffect.EndTerm end -> log.accept(name + " NO LONGER LEADS: " + end.why());
            case CandidacyEffect.Outranked _ -> throw new AssertionError("only an endless campaign is outranked");
            case CandidacyEffect.WakeAt(Moment when) -> wakeCandidacyAt(when);
            case CandidacyEffect.Withdraw _, CandidacyEffect.AskToFinish _, CandidacyEffect.Left _ -> {}
        }
    }

    private void enter(CandidacyEffect.Enter effect) {
        ask("Enter", effect.attempt(), () -> {
            CandidacyEvent answer = store.create(effect.key(), name, effect.leaseId())
                    .<CandidacyEvent>map(creation -> new CandidacyEvent.Entered(effect.attempt(), creation))
                    .orElseGet(() -> new CandidacyEvent.Failed(effect.attempt()));
            return () -> candidate(answer);
        });
    }

    private void poll(CandidacyEffect.Poll effect) {
        ask("Poll", effect.attempt(), () -> {
            CandidacyEvent answer = new CandidacyEvent.Polled(effect.attempt(), store.list());
            return () -> candidate(answer);
        });
    }

    private void remove(CandidacyEffect.Remove effect) {
        ask("Remove", effect.attempt(), () -> {
            store.delete(effect.key(), effect.creation());
            return () -> candidate(new CandidacyEvent.Removed(effect.attempt()));
        });
    }

    /** As the driver, which fails a request that is not answered in time. */
    private void ask(String request, long attempt, Supplier<Runnable> effect) {
        boolean[] answered = {false};
        send(request, () -> {
            Runnable answer = effect.get();
            return () -> {
                answered[0] = true;
                answer.run();
            };
        });
        time.plan(
                TIMEOUT_MILLIS,
                () -> receiveTick(() -> {
                    if (!answered[0]) {
                        candidate(new CandidacyEvent.Failed(attempt));
                    }
                }));
    }

    private void wakeCandidacyAt(Moment when) {
        long wake = ++candidacyWake;
        time.plan(
                delayMillis(when),
                () -> receiveTick(() -> {
                    if (wake == candidacyWake) {
                        candidateEffects(candidacy.on(new CandidacyEvent.Tick(), time.now()));
                    }
                }));
    }
}
