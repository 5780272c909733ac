package io.mandate.server.etcd.console;

import io.mandate.election.spi.KeyLayout;
import io.mandate.etcdapi.console.ViewRequest;
import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.Outcome;
import io.mandate.server.etcd.call.Caller;
import io.mandate.server.etcd.call.Requirement;
import io.mandate.server.lease.CandidateKey;
import io.mandate.server.memory.Share;
import io.mandate.server.raft.Replica;
import java.lang.ref.SoftReference;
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
import org.jspecify.annotations.Nullable;

/**
 * The elections and workloads in a keyspace, found by {@linkplain CandidateKey the form of their keys}. Histories,
 * plans and partitions are the election library's, so its {@link KeyLayout} recognises them.
 */
final class ElectionIndex {
    /** Of keys on leases, and of histories. */
    private static final int KEYS_MAX = 200_000;

    /** With its name as text, and its places in the maps. */
    private static final int INDEXED_KEY_BYTES = 640;

    private static final int KEY_BYTES_MAX = 1_024;
    private static final int MOVES_MAX = 1_000;
    private static final int MOVE_BYTES_MAX = 8_192;

    /** The index of a group for all its consoles, made again when the keyspace has changed. Only for their thread. */
    static final class Latest {
        private final Replica replica;
        private SoftReference<@Nullable ElectionIndex> kept = new SoftReference<>(null);

        Latest(Replica replica) {
            this.replica = replica;
        }

        ElectionIndex get() {
            ElectionIndex index = kept.get();
            if (index == null || index.revision != replica.keyspace().revision()) {
                index = new ElectionIndex(
                        replica.keyspace(), replica.memory().count(Share.ANSWERS, INDEXED_KEY_BYTES, KEYS_MAX));
                kept = new SoftReference<>(index);
            }
            return index;
        }
    }

    private final long revision;
    private final int keysMax;
    private final Map<String, List<KeyValue>> queues = new HashMap<>();
    private final SortedSet<String> elections = new TreeSet<>();
    private final SortedMap<String, Integer> workloads = new TreeMap<>();
    private final Map<String, Integer> owned = new HashMap<>();
    private final ToLongFunction<String> tokenOffsets;
    private boolean incomplete;

    private ElectionIndex(Keyspace keyspace, int keysMax) {
        this.keysMax = keysMax;
        this.revision = keyspace.revision();
        this.tokenOffsets = KeyLayout.tokenOffsets(
                KeySection.first(keyspace, KeyRange.prefix(Bytes.utf8(KeyLayout.movePrefix())), MOVES_MAX)
                        .keyValues()
                        .stream()
                        .filter(move -> move.value().size() <= MOVE_BYTES_MAX)
                        .map(move -> text(move.value()))
                        .toList());
        addCandidates(keyspace);
        // An election without candidates is the one that an operator looks for.
        Outcome.Ranged histories =
                KeySection.first(keyspace, KeyRange.prefix(Bytes.utf8(KeyLayout.historyPrefix())), keysMax);
        histories.keyValues().stream()
                .map(KeyValue::key)
                .filter(key -> key.size() <= KEY_BYTES_MAX)
                .flatMap(key -> KeyLayout.electionOfHistory(text(key)).stream())
                .forEach(election -> queues.putIfAbsent(election, List.of()));
        incomplete |= histories.more();
        for (String name : queues.keySet()) {
            Optional<String> workload = KeyLayout.workloadOf(
                    name, asked -> workloads.computeIfAbsent(asked, unread -> partitions(keyspace, unread)));
            if (workload.isEmpty()) {
                elections.add(name);
            } else if (!candidates(name).isEmpty()) {
                owned.merge(workload.get(), 1, Integer::sum);
            }
        }
        workloads.values().removeIf(partitions -> partitions == 0);
    }

    private void addCandidates(Keyspace keyspace) {
        List<Bytes> leased = keyspace.leases().stream()
                .flatMap(lease -> keyspace.keysOf(lease.id()).stream())
                .filter(key -> key.size() <= KEY_BYTES_MAX)
                .limit(keysMax)
                .toList();
        incomplete = leased.size() == keysMax;
        leased.forEach(key -> read(keyspace, key).ifPresent(this::addIfCandidate));
        queues.values().forEach(queue -> queue.sort(Comparator.comparingLong(KeyValue::createRevision)));
    }

    private void addIfCandidate(KeyValue leased) {
        CandidateKey.electionOf(leased.key(), leased.leaseId())
                .map(name -> StandardCharsets.UTF_8.decode(name).toString())
                .ifPresent(name -> queues.computeIfAbsent(name, first -> new ArrayList<>(1))
                        .add(leased));
    }

    /** 0 if there is no plan. */
    private static int partitions(Keyspace keyspace, String workload) {
        return read(keyspace, Bytes.utf8(KeyLayout.planKey(workload)))
                .map(plan -> KeyLayout.partitionsOf(text(plan.value())))
                .orElse(0);
    }

    static Optional<KeyValue> read(Keyspace keyspace, Bytes key) {
        return KeySection.first(keyspace, KeyRange.single(key), 1).keyValues().stream()
                .findAny();
    }

    static Bytes historyKey(String election) {
        return Bytes.utf8(KeyLayout.historyKey(election));
    }

    static String text(Bytes bytes) {
        return new String(bytes.sharedArray(), StandardCharsets.UTF_8);
    }

    /** Whether a user may read all keys of an election or a workload. */
    static boolean isVisible(String name, Caller caller) {
        return caller.meets(Requirement.read(KeyRange.prefix(Bytes.utf8(name + "/"))));
    }

    /** The names that begin as the request says, and that the user may see. */
    static List<String> among(Set<String> names, ViewRequest request, Caller caller) {
        return names.stream()
                .filter(name -> name.startsWith(request.getKey()) && isVisible(name, caller))
                .toList();
    }

    /** Without those of partitions. */
    SortedSet<String> elections() {
        return elections;
    }

    /** With their numbers of partitions. */
    SortedMap<String, Integer> workloads() {
        return workloads;
    }

    /** How many partitions of a workload have an owner. */
    int owned(String workload) {
        return owned.getOrDefault(workload, 0);
    }

    /** The leader first. */
    List<KeyValue> candidates(String election) {
        return queues.getOrDefault(election, List.of());
    }

    /** The token of the leader; 0 if there is none. */
    long token(String election) {
        List<KeyValue> queue = candidates(election);
        return queue.isEmpty()
                ? 0
                : tokenOffsets.applyAsLong(election) + queue.get(0).createRevision();
    }

    String notice() {
        return incomplete ? "Only " + keysMax + " keys were examined: elections and their leaders may be missing." : "";
    }
}
