package io.mandate.verify.faults;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.mandate.etcdapi.CompactionRequest;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RangeResponse;
import io.mandate.verify.history.ClientOperation;
import io.mandate.verify.history.History;
import io.mandate.verify.history.KeyVersion;
import io.mandate.verify.history.LogEntry;
import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.Pause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The load on one group, the watch beside it, and the checks at its end. */
final class GroupLoad implements AutoCloseable {
    /** An empty store is at revision 1. */
    private static final long FIRST_REVISION = 2;

    private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration PAUSE_AFTER_ERROR = Duration.ofMillis(100);
    private static final long REQUEST_SECONDS_MAX = 20;
    private static final long PRESENT_REVISION = 0;

    /**
     * After the run, a second watch reads the whole history again, up to this length: etcd delivers an old history in
     * rounds, each of which reads all that is left.
     */
    private static final long REPEATED_WATCH_REVISIONS_MAX = 150_000;

    private final GroupStore store;
    private final int keys;
    private final long seed;
    private final HistoryWatch live;
    private final Workload workload;
    private final Transfers transfers;
    private final Ballast ballast;
    private final List<ClientOperation> operations = new ArrayList<>();
    private long compacted = FIRST_REVISION - 1;
    private long ballastBytes;

    GroupLoad(GroupStore store, Workload.Load load, boolean oldReads, long seed) {
        this.store = store;
        this.keys = load.keys();
        this.seed = seed;
        // Resumes at another node if this one is the first to fail.
        this.live = HistoryWatch.start(store, store.awaitLeader(), FIRST_REVISION);
        this.workload = Workload.start(store, load, oldReads, seed);
        this.transfers = new Transfers(store, keys, load.operationsPerSecondMax(), seed);
        this.ballast = new Ballast(store, keys);
    }

    Ballast ballast() {
        return ballast;
    }

    /** How much of the ballast the check has found intact. */
    long ballastBytes() {
        return ballastBytes;
    }

    long acknowledged() {
        return workload.acknowledged();
    }

    boolean hasAcknowledgedSince(long nanos) {
        return workload.hasAcknowledgedSince(nanos);
    }

    int watchStreams() {
        return live.streams();
    }

    /** Returns whether it was done in time. A change of leader fails a compaction, so it is repeated. */
    boolean compact(Duration timeout) {
        long revision = live.revision();
        if (revision <= compacted) {
            return true;
        }
        compacted = revision;
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        for (int node = 0; deadlineNanos - System.nanoTime() > 0; node = (node + 1) % store.size()) {
            try {
                kv(store.channel(node))
                        .compact(CompactionRequest.newBuilder()
                                .setRevision(revision)
                                .build());
                return true;
            } catch (StatusRuntimeException failed) {
                // An earlier attempt has had its effect.
                if (String.valueOf(failed.getMessage()).contains("has been compacted")) {
                    return true;
                }
                Pause.of(PAUSE_AFTER_ERROR);
            }
        }
        return false;
    }

    void stop() {
        operations.addAll(workload.stop());
        operations.addAll(transfers.stop());
        operations.addAll(ballast.operations());
    }

    /** If the cluster does not answer, that is a failure, and what the clients have seen is judged all the same. */
    History check(Consumer<String> failures) {
        long lastRevision;
        List<LogEntry> log;
        try {
            lastRevision = readEveryKey();
            log = live.awaitRevision(lastRevision, CATCH_UP_TIMEOUT);
        } catch (IllegalStateException | StatusRuntimeException unanswered) {
            failures.accept("NOT_FINISHED: the last read or its watch has failed: " + unanswered);
            transfers.check(failures);
            History history = new History(FIRST_REVISION, live.entries(), operations);
            history.upToEndOfLog().violations().forEach(violation -> failures.accept(violation.toString()));
            return history;
        }
        History history = new History(FIRST_REVISION, log, operations);
        history.violations().forEach(violation -> failures.accept(violation.toString()));
        try {
            transfers.readOnceMore();
            checkRepeatedWatch(log, lastRevision, failures);
            if (!log.isEmpty()) {
                ballastBytes = ballast.check(log, failures);
                checkNodes(log, log.getLast().revision(), failures);
            }
        } catch (IllegalStateException | StatusRuntimeException unanswered) {
            failures.accept("NOT_FINISHED: the nodes could not be compared with the log: " + unanswered);
        }
        transfers.check(failures);
        return history;
    }

    /** A checker that has no log notices a lost write only by a later read. Returns the revision of that read. */
    private long readEveryKey() {
        Channel leader = store.channel(store.awaitLeader());
        long callNanos = System.nanoTime();
        RangeResponse all = range(leader, PRESENT_REVISION);
        long returnNanos = System.nanoTime();
        long revision = all.getHeader().getRevision();
        Map<Integer, KeyVersion> found = stateOf(all);
        for (int key = 0; key < keys; key++) {
            operations.add(new ClientOperation.Read(
                    key, revision, found.getOrDefault(key, KeyVersion.ABSENT), callNanos, returnNanos));
        }
        return revision;
    }

    private void checkRepeatedWatch(List<LogEntry> log, long lastRevision, Consumer<String> failures) {
        if (lastRevision > REPEATED_WATCH_REVISIONS_MAX) {
            return;
        }
        compacted = Math.max(compacted, compactedByStore(lastRevision));
        try (HistoryWatch again = HistoryWatch.start(store, Math.floorMod(seed, store.size()), compacted + 1)) {
            List<LogEntry> repeated = again.awaitRevision(lastRevision, CATCH_UP_TIMEOUT);
            List<LogEntry> kept =
                    log.stream().filter(entry -> entry.revision() > compacted).toList();
            int compared = Math.min(kept.size(), repeated.size());
            if (!kept.subList(0, compared).equals(repeated.subList(0, compared))) {
                failures.accept(
                        "WATCH_DIFFERS: the watch during the load and the one after it report different histories");
            }
        }
    }

    /** Finds by bisection how far a full store has compacted by itself. */
    private long compactedByStore(long lastRevision) {
        Channel leader = store.channel(store.awaitLeader());
        long gone = compacted;
        for (long kept = lastRevision, next = gone + 1; gone + 1 < kept; next = (gone + kept) / 2) {
            try {
                range(leader, next);
                kept = next;
            } catch (StatusRuntimeException refused) {
                if (refused.getStatus().getCode() != Status.Code.OUT_OF_RANGE) {
                    throw refused;
                }
                gone = next;
            }
        }
        return gone;
    }

    /** Checks that every node has the state that follows from the log, and that all hashes are equal. */
    private void checkNodes(List<LogEntry> log, long revision, Consumer<String> failures) {
        Map<Integer, KeyVersion> expected = new HashMap<>();
        log.forEach(entry -> expected.put(entry.key(), entry.state()));
        for (ClusterNode node : store.cluster().nodes()) {
            // A linearizable read: the node has applied the revision before it answers.
            Map<Integer, KeyVersion> actual = stateOf(range(store.channel(node), revision));
            if (!actual.equals(expected)) {
                failures.accept("STATE_DIFFERS: " + node + " at revision " + revision + " holds " + actual.size()
                        + " keys, log says " + expected.size());
            }
        }
        Set<Integer> hashes = Replicas.hashes(store, revision);
        if (hashes.size() != 1) {
            failures.accept("HASH_DIFFERS: " + hashes + " at revision " + revision);
        }
    }

    private static RangeResponse range(Channel channel, long revision) {
        return kv(channel)
                .range(RangeRequest.newBuilder()
                        .setKey(HistoryKeys.PREFIX)
                        .setRangeEnd(HistoryKeys.PREFIX_END)
                        .setRevision(revision)
                        .build());
    }

    private static KVGrpc.KVBlockingStub kv(Channel channel) {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(REQUEST_SECONDS_MAX, TimeUnit.SECONDS);
    }

    private static Map<Integer, KeyVersion> stateOf(RangeResponse all) {
        Map<Integer, KeyVersion> state = new HashMap<>();
        all.getKvsList().forEach(kv -> state.put(HistoryKeys.parseKey(kv.getKey()), HistoryKeys.parse(kv)));
        return state;
    }

    @Override
    public void close() {
        workload.close();
        transfers.close();
        live.close();
    }
}
