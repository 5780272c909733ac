package io.mandate.election.internal.elections.candidate;

import io.mandate.election.ElectionMonitor;
import io.mandate.election.internal.elections.candidacy.CandidacyEffect;
import io.mandate.election.internal.elections.candidacy.CandidacyEvent;
import io.mandate.election.internal.elections.loop.StoreLoop;
import io.mandate.election.internal.elections.queue.CandidateKeys;
import io.mandate.election.internal.elections.queue.ElectionQueue;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreGuarantees;
import io.mandate.election.store.Watch;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the requests of one candidacy to the store, and turns the answers into its events. Runs on the loop. */
final class CandidateRequests {
    private static final Logger LOG = LoggerFactory.getLogger(CandidateRequests.class);
    /**
     * How long a leader waits before it watches its own key, if the store's leases are emulated. A watch then costs two
     * reads, and most locks are released within this time.
     */
    private static final long OWN_WATCH_DELAY_NANOS = 250_000_000;

    /** How many TTLs the emulated lease of a candidate lasts that waits behind other waiting ones. */
    private static final int EMULATED_TTLS_MAX = 5;

    private final StoreLoop loop;
    private final Duration ttl;
    private final boolean logsWaits;
    private final LeaseStore store;
    private final ElectionOptions options;
    private final TermReports reports;
    private final Admission admission;
    private final Consumer<CandidacyEvent> candidacy;
    /** The latest request, which can be cancelled while it is still queued in this process; null if there is none. */
    private @Nullable CompletableFuture<?> last;

    /** The key that was requested last. */
    private String ownKey = "";

    private String loggedKey = "";
    private Watch watch = Watch.NONE;
    private String watched = "";
    /** Whether the last poll reached the size limit of a list. Candidates beyond that limit cannot lead. */
    private boolean crowded;

    CandidateRequests(
            StoreLoop loop,
            ElectionSettings settings,
            TermReports reports,
            Admission admission,
            Consumer<CandidacyEvent> candidacy) {
        this.admission = admission;
        this.loop = loop;
        this.store = loop.store();
        this.options = settings.options();
        this.ttl = Duration.ofMillis(settings.session().ttlMillis());
        // Waiting is the everyday state of locks and partitions.
        this.logsWaits = settings.runtime().workload() == null && settings.kind() == ElectionMonitor.Kind.ELECTION;
        this.reports = reports;
        this.candidacy = candidacy;
    }

    /**
     * Creates the candidate's key. An existing key counts as success: the key names the lease, the candidate and the
     * entry, so only an earlier try can have created it.
     */
    void enter(CandidacyEffect.Enter effect) {
        long attempt = effect.attempt();
        ownKey = effect.key();
        ask(attempt, store.compareAndSet(effect.key(), 0, options.candidate(), effect.leaseId()), result -> {
            if (result instanceof CasResult.Written written) {
                return new CandidacyEvent.Entered(attempt, written.entry().creation());
            } else if (result instanceof CasResult.Refused refused && refused.present() != null) {
                return new CandidacyEvent.Entered(attempt, refused.present().creation());
            }
            // The store has no such lease. Report a failure; the next renewal will find out that the lease has ended.
            return new CandidacyEvent.Failed(attempt);
        });
    }

    void poll(CandidacyEffect.Poll effect) {
        String prefix = CandidateKeys.prefix(options.name());
        CompletionStage<List<Entry>> entries = switch (effect.purpose()) {
            case WAIT -> store.list(prefix, LeaseStore.LIST_MAX);
            case TRY -> ElectionQueue.keysWithLivingLeader(store, options.name());
            case CHECK -> loop.lanes().polls().list(prefix, LeaseStore.LIST_MAX);
        };
        send(effect.attempt(), entries, found -> polled(effect, found));
    }

    private void polled(CandidacyEffect.Poll effect, List<Entry> found) {
        warnIfCrowded(found);
        if (loop.predecessors().revokeAmong(options.name(), found)) {
            // The list contains a dead process's key, which is being removed. Report a failure, so that the candidacy
            // polls again soon.
            candidacy.accept(new CandidacyEvent.Failed(effect.attempt()));
            return;
        }
        if (effect.purpose() == CandidacyEffect.Poll.Purpose.WAIT) {
            logWait(found);
        }
        CandidacyEvent.Polled polled = new CandidacyEvent.Polled(effect.attempt(), found);
        found.stream()
                .filter(entry -> CandidateKeys.isCandidate(options.name(), entry))
                .findFirst()
                .filter(first -> first.key().equals(ownKey) && effect.purpose() != CandidacyEffect.Poll.Purpose.CHECK)
                .ifPresentOrElse(own -> admission.decide(own, polled, candidacy), () -> candidacy.accept(polled));
    }

    /**
     * Logs once for each key whom it waits for, because after a loss of all instances nothing else explains the wait.
     */
    private void logWait(List<Entry> found) {
        if (!logsWaits || ownKey.equals(loggedKey)) {
            return;
        }
        loggedKey = ownKey;
        List<String> ahead = found.stream()
                .filter(entry -> CandidateKeys.isCandidate(options.name(), entry))
                .takeWhile(entry -> !entry.key().equals(ownKey))
                .map(Entry::value)
                .toList();
        if (!ahead.isEmpty()) {
            int ttls = store.guarantees().expiry() == StoreGuarantees.Expiry.STORE
                    ? 1
                    : ahead.size() == 1 ? 2 : EMULATED_TTLS_MAX;
            LOG.info(
                    "candidate-waits election={} candidate={} leader={} behind={} ahead={} if-they-are-dead=\"it"
                            + " leads after at most about {} ms\"",
                    LogText.word(options.name()),
                    LogText.word(options.candidate()),
                    LogText.word(ahead.get(0)),
                    LogText.word(ahead.getLast()),
                    ahead.size(),
                    ttl.multipliedBy(ttls).toMillis());
        }
    }

    private void warnIfCrowded(List<Entry> entries) {
        boolean full = entries.size() >= LeaseStore.LIST_MAX;
        if (full && !crowded) {
            LOG.warn(
                    "election-crowded election={} candidate={} keys={}"
                            + " cause=\"too many keys begin with the election's name\" remedy=\"choose another name\"",
                    LogText.word(options.name()),
                    LogText.word(options.candidate()),
                    entries.size());
        }
        crowded = full;
    }

    void remove(CandidacyEffect.Remove effect) {
        ask(effect.attempt(), store.delete(effect.key(), effect.creation()), deleted -> {
            reports.keyRemoved();
            return new CandidacyEvent.Removed(effect.attempt());
        });
    }

    /** Drops the last request if it still waits in this process, and returns whether it did. */
    boolean withdraw() {
        CompletableFuture<?> unwanted = last;
        last = null;
        return unwanted != null && unwanted.cancel(false);
    }

    private <A> void ask(long attempt, CompletionStage<A> request, Function<A, CandidacyEvent> answered) {
        send(attempt, request, answer -> candidacy.accept(answered.apply(answer)));
    }

    private <A> void send(long attempt, CompletionStage<A> request, Consumer<A> answered) {
        if (attempt != CandidacyEffect.STRAY_ATTEMPT) {
            // Cancel the previous request, because a candidacy awaits only one answer at a time.
            withdraw();
            last = request.toCompletableFuture();
        }
        loop.ask(request, (answer, failure) -> {
            if (answer == null) {
                candidacy.accept(new CandidacyEvent.Failed(attempt));
            } else {
                answered.accept(answer);
            }
        });
    }

    void watch(String key) {
        if (!key.equals(watched)) {
            unwatch();
            watched = key;
            Runnable changed = () -> loop.scheduler().execute(() -> {
                if (key.equals(watched)) {
                    candidacy.accept(new CandidacyEvent.Changed());
                }
            });
            if (key.equals(CandidateKeys.prefix(options.name()))) {
                watch = watchAll(key, changed);
            } else if (key.equals(ownKey) && store.guarantees().expiry() == StoreGuarantees.Expiry.OBSERVER) {
                watch = loop.scheduler().schedule(OWN_WATCH_DELAY_NANOS, () -> watch = store.watch(key, changed))
                        ::cancel;
            } else {
                watch = store.watch(key, changed);
            }
        }
    }

    /**
     * Watches all candidates' keys, but ignores the keys of other elections whose names begin with this election's
     * name.
     */
    private Watch watchAll(String prefix, Runnable changed) {
        return store.watchKeys(prefix, key -> {
            if (key.isEmpty() || CandidateKeys.canBeCandidate(options.name(), key.get())) {
                changed.run();
            }
        });
    }

    void unwatch() {
        watch.close();
        watch = Watch.NONE;
        watched = "";
    }
}
