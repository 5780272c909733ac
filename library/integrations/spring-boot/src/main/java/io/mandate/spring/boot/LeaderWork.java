package io.mandate.spring.boot;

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
 * The leader-only methods, listeners and beans of this instance in one election. Unlike a job, such work has no time at
 * which it is overdue, so it cannot ask for a turn. Each leader therefore stores the hashes of what it has, and a
 * follower warns of what only it has. Nothing but the warning depends on the record. Thread-safe.
 */
final class LeaderWork {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderWork.class);
    private static final String FORMAT = "mandate-work-1";

    /** So many hashes fit into one value of the store. */
    private static final int STORED_MAX = 5_000;

    private static final int SHOWN_MAX = 10;

    /** The leader writes its record when its term begins; one of an earlier release never does. */
    private static final int LOOKS_MAX = 5;

    private static final Executor LATER = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run);

    private final String election;
    private final String key;
    private final Set<String> names = new ConcurrentSkipListSet<>();
    private final Set<String> essential = new ConcurrentSkipListSet<>();
    private volatile @Nullable LeaseStore store;

    LeaderWork(String election) {
        this.election = election;
        this.key = KeyLayout.historyPrefix() + election + "/work/leader";
    }

    /** Adds work by a name that is the same on all instances. */
    void add(String name) {
        names.add(name);
    }

    /** Adds work for which this instance leads before one with a higher priority. */
    void addEssential(String name) {
        add(name);
        essential.add(name);
    }

    int size() {
        return names.size();
    }

    int essentialSize() {
        return essential.size();
    }

    void shareIn(LeaseStore shared) {
        store = shared;
    }

    /** Does not wait for the store, and tries once. */
    void publish(Term term) {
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

    /** Compares with each leader, until the candidate is closed. */
    void compareIn(Election candidate) {
        LeaseStore shared = store;
        if (shared != null && !names.isEmpty()) {
            candidate.observe(leader -> leader.ifPresent(present -> compare(shared, present, LOOKS_MAX)));
        }
    }

    private void compare(LeaseStore shared, Leader leader, int looks) {
        shared.read(key).thenAccept(found -> {
            String text = found.map(Entry::value).orElse("");
            if (text.startsWith(head(leader.token()))) {
                warnOfMissing(leader, Set.copyOf(List.of(text.split(" "))));
            } else if (looks > 1) {
                LATER.execute(() -> compare(shared, leader, looks - 1));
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
