package io.mandate.console.view;

import io.mandate.election.spi.KeyLayout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * Groups the raw keys of a store into elections, partitioned workloads and jobs, for the console's views. A key counts
 * as a candidate of the election {@code NAME} if it is named {@code NAME/LEASE} or {@code NAME/LEASE-…}, where
 * {@code LEASE} is the hexadecimal id of its lease. All other keys are recognised through the library's
 * {@link KeyLayout}. Thread-safe if its {@link KeySource} is.
 *
 * @apiNote For integrations.
 */
public final class ElectionIndex {
    /** The maximum number of leased keys that are examined, and also of the keys of histories and jobs. */
    public static final int KEYS_MAX = 200_000;

    private static final int KEY_BYTES_MAX = 1_024;
    private static final int MOVES_MAX = 1_000;
    private static final int MOVE_BYTES_MAX = 8_192;

    private final KeySource keys;
    private final int keysMax;
    private final Map<String, List<StoredKey>> queues = new HashMap<>();
    private final SortedSet<String> elections = new TreeSet<>();
    private final SortedMap<String, Integer> workloads = new TreeMap<>();
    private final Map<String, Integer> owned = new HashMap<>();
    private final SortedMap<KeyLayout.Job, StoredKey> jobs =
            new TreeMap<>(Comparator.comparing(KeyLayout.Job::election).thenComparing(KeyLayout.Job::name));
    private final ToLongFunction<String> tokenOffsets;
    private final boolean incomplete;

    /**
     * Examines the keys.
     *
     * @param keysMax at most {@value #KEYS_MAX}
     */
    public ElectionIndex(KeySource keys, int keysMax) {
        this.keys = keys;
        this.keysMax = keysMax;
        this.tokenOffsets = KeyLayout.tokenOffsets(keys.withPrefix(KeyLayout.movePrefix(), MOVES_MAX).stream()
                .filter(move -> move.valueBytes() <= MOVE_BYTES_MAX)
                .map(move -> text(move.value()))
                .toList());
        List<StoredKey> leased =
                keys.leased().filter(ElectionIndex::isShort).limit(keysMax).toList();
        leased.forEach(this::addIfCandidate);
        queues.values().forEach(queue -> queue.sort(Comparator.comparingLong(StoredKey::creation)));
        List<StoredKey> histories = keys.withPrefix(KeyLayout.historyPrefix(), keysMax);
        histories.stream().filter(ElectionIndex::isShort).forEach(this::addHistoryOrJob);
        this.incomplete = leased.size() == keysMax || histories.size() == keysMax;
        for (String name : queues.keySet()) {
            Optional<String> workload =
                    KeyLayout.workloadOf(name, asked -> workloads.computeIfAbsent(asked, this::partitions));
            if (workload.isEmpty()) {
                elections.add(name);
            } else if (!candidates(name).isEmpty()) {
                owned.merge(workload.get(), 1, Integer::sum);
            }
        }
        workloads.values().removeIf(partitions -> partitions == 0);
    }

    private static boolean isShort(StoredKey key) {
        return key.key().length <= KEY_BYTES_MAX;
    }

    private void addIfCandidate(StoredKey leased) {
        String key = text(leased.key()) + "-";
        int slash = key.lastIndexOf('/');
        if (slash > 0 && key.startsWith(Long.toString(leased.leaseId(), 16) + "-", slash + 1)) {
            queues.computeIfAbsent(key.substring(0, slash), first -> new ArrayList<>(1))
                    .add(leased);
        }
    }

    /**
     * Indexes the key of a history or a job. An election that has a history but no candidates is listed too, because
     * operators most need to see such elections.
     */
    private void addHistoryOrJob(StoredKey found) {
        String key = text(found.key());
        KeyLayout.electionOfHistory(key).ifPresent(election -> queues.putIfAbsent(election, List.of()));
        KeyLayout.jobOf(key).ifPresent(job -> jobs.put(job, found));
    }

    /** Returns the number of a workload's partitions, or 0 if it has no plan. */
    private int partitions(String workload) {
        return keys.read(KeyLayout.planKey(workload))
                .map(plan -> KeyLayout.partitionsOf(text(plan.value())))
                .orElse(0);
    }

    Optional<StoredKey> history(String election) {
        return keys.read(KeyLayout.historyKey(election));
    }

    static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** Whether a user may read all keys of an election or a workload. */
    static boolean isVisible(String name, Viewer viewer) {
        return viewer.mayReadPrefix(name + "/");
    }

    /** Returns the names that begin with the request's prefix, and that the user may see. */
    static List<String> among(Set<String> names, Query request, Viewer viewer) {
        return names.stream()
                .filter(name -> name.startsWith(request.prefix()) && isVisible(name, viewer))
                .toList();
    }

    /** Returns the names of the elections, except those of single partitions. */
    SortedSet<String> elections() {
        return elections;
    }

    /** Whether there is an election of this name, or may be. A partition without an owner has no key. */
    boolean has(String election) {
        return queues.containsKey(election)
                || KeyLayout.workloadOf(election, this::partitions).isPresent()
                || (isIncomplete() && !election.isEmpty());
    }

    /** Returns the number of partitions of each workload. */
    SortedMap<String, Integer> workloads() {
        return workloads;
    }

    /** Returns the stored record of each job. */
    SortedMap<KeyLayout.Job, StoredKey> jobs() {
        return jobs;
    }

    /** How many partitions of a workload have an owner. */
    int owned(String workload) {
        return owned.getOrDefault(workload, 0);
    }

    /** Returns the candidates' keys in queue order, so the leader's key is first. */
    List<StoredKey> candidates(String election) {
        return queues.getOrDefault(election, List.of());
    }

    /** The token of the leader; 0 if there is none. */
    long token(String election) {
        List<StoredKey> queue = candidates(election);
        return queue.isEmpty()
                ? 0
                : tokenOffsets.applyAsLong(election) + queue.getFirst().creation();
    }

    /** Whether an election has a leader whose lease may have run out. */
    boolean isUnconfirmed(String election) {
        List<StoredKey> queue = candidates(election);
        return !queue.isEmpty() && keys.isUnconfirmed(queue.getFirst().leaseId());
    }

    /** Returns the state of an unfinished run that the given term has started. */
    RunState stateOf(KeyLayout.Holder term) {
        boolean mayBeMissing = candidates(term.election()).isEmpty() && isIncomplete();
        return RunState.of(term.token(), token(term.election()), !mayBeMissing && !isUnconfirmed(term.election()));
    }

    boolean isIncomplete() {
        return incomplete || keys.isIncomplete();
    }

    String notice() {
        return incomplete ? "Only " + keysMax + " keys were examined: elections, leaders and jobs may be missing." : "";
    }
}
