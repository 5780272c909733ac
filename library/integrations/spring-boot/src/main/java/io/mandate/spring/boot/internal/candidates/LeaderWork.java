package io.mandate.spring.boot.internal.candidates;

import io.mandate.election.Election;
import io.mandate.election.Leader;
import io.mandate.election.Term;
import io.mandate.election.spi.KeyLayout;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks this instance's leader-only methods, listeners and beans in one election, and warns if the current leader
 * lacks some of them, because those then run nowhere. A scheduled job that the leader lacks becomes overdue and then
 * requests a hand-over, but the work tracked here has no schedule, so it never becomes overdue. Thread-safe.
 *
 * <p>Each leader writes the hashes of its work's names to the store, and followers compare them with their own. Only
 * the warning depends on that record.
 */
public final class LeaderWork {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderWork.class);
    private static final String FORMAT = "mandate-work-1";

    /** The maximum number of hashes in the record, which must fit into one value of the store. */
    private static final int STORED_MAX = 5_000;

    private static final int SHOWN_MAX = 10;

    /** How many times a follower polls for the leader's record, whose only write may have failed. */
    private static final int POLLS_MAX = 5;

    private static final Executor LATER = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run);

    private final String election;
    private final String key;
    private final Set<String> names = new ConcurrentSkipListSet<>();
    private final Set<String> essential = new ConcurrentSkipListSet<>();
    private volatile @Nullable LeaseStore store;

    public LeaderWork(String election) {
        this.election = election;
        this.key = KeyLayout.historyPrefix() + election + "/work/leader";
    }

    /** Registers a leader-only method, listener or bean, under a name that is the same on all instances. */
    public void add(String name) {
        names.add(name);
    }

    /** Adds essential work. An instance with such work is preferred as leader even over a higher priority. */
    public void addEssential(String name) {
        add(name);
        essential.add(name);
    }

    public int size() {
        return names.size();
    }

    public int essentialSize() {
        return essential.size();
    }

    public void shareIn(LeaseStore shared) {
        store = shared;
    }

    /** Writes the leader's record in the background, with a single attempt. */
    public void publish(Term term) {
        LeaseStore shared = store;
        if (shared != null) {
            String text = names.stream()
                    .limit(STORED_MAX)
                    .map(LeaderWork::hash)
                    .collect(Collectors.joining(" ", head(term.token()), ""));
            shared.read(key)
                    .thenCompose(last ->
                            shared.compareAndSet(key, last.map(Entry::version).orElse(0L), text, 0));
        }
    }

    /** Compares this instance's work with each new leader's work, until the candidate is closed. */
    public void compareIn(Election candidate) {
        LeaseStore shared = store;
        if (shared != null && !names.isEmpty()) {
            candidate.observe(leader -> leader.ifPresent(present -> compare(shared, present, POLLS_MAX)));
        }
    }

    private void compare(LeaseStore shared, Leader leader, int pollsLeft) {
        shared.read(key).thenAccept(found -> {
            String text = found.map(Entry::value).orElse("");
            if (text.startsWith(head(leader.token()))) {
                warnOfMissing(leader, Set.copyOf(List.of(text.split(" "))));
            } else if (pollsLeft > 1) {
                LATER.execute(() -> compare(shared, leader, pollsLeft - 1));
            }
        });
    }

    private void warnOfMissing(Leader leader, Set<String> stored) {
        List<String> missing = names.stream()
                .limit(STORED_MAX)
                .filter(name -> !stored.contains(hash(name)))
                .limit(SHOWN_MAX)
                .toList();
        if (!missing.isEmpty()) {
            LOG.warn(
                    "leader-lacks-work election={} leader={} work={} consequence=\"it runs nowhere\" remedy=\"{}\"",
                    LogText.word(election),
                    LogText.word(leader.candidate()),
                    LogText.word(missing),
                    "unless this is a rollout, give it an election of its own");
        }
    }

    private static String head(long token) {
        return FORMAT + " token=" + token + " ";
    }

    private static String hash(String name) {
        return Integer.toHexString(name.hashCode());
    }
}
