package io.mandate.verify.simulation.store;

import static io.mandate.verify.simulation.store.Environment.MILLIS;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.RequestRules;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.codec.RequestCodec;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.memory.Share;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A client that takes the last group to its limits, one request at a time: it fills the quota with small keys or large
 * values, reads all of them many times in one transaction, deletes all, and compacts. Every request is legal.
 */
final class LargeRequests {
    /** The limit of a request in these seeds. */
    static final int REQUEST_BYTES_MAX = 48 << 10;

    private static final int OPERATIONS_MAX = RequestRules.DEFAULT.txnOperationsMax();
    private static final long SMALL_HEAP_BYTES = 1 << 19;
    private static final Bytes SMALL = Bytes.utf8("v");

    private final Environment environment;
    private final SplittableRandom random;
    private final int group;
    private final long quotaBytes;
    private final boolean manyKeys;

    /** Each seed leaves some requests out, or the first violation would hide all others. */
    private final boolean smallKeys;

    private final boolean reads;
    private final boolean deletes;
    private long keys;
    private long answered;
    private boolean stopped;
    private @Nullable NodeProcess asked;

    LargeRequests(Environment environment) {
        this.environment = environment;
        this.random = environment.random;
        this.group = environment.settings.groups() - 1;
        this.quotaBytes = environment.memory.bytes(Share.DATA) / environment.settings.groups();
        this.manyKeys = quotaBytes > SMALL_HEAP_BYTES;
        this.smallKeys = random.nextBoolean() || manyKeys;
        this.reads = random.nextBoolean();
        this.deletes = random.nextBoolean() || manyKeys;
    }

    /**
     * Filling a heap costs CPU time, so it is small. In some seeds it holds more keys than one request may have events.
     */
    static MemoryBudget budget(SplittableRandom random, int groups) {
        return MemoryBudget.ofHeap(groups * (random.nextInt(16) == 0 ? 3L << 20 : SMALL_HEAP_BYTES));
    }

    void start() {
        NodeProcess busy = asked;
        if (!stopped) {
            if (busy == null || !busy.isRunning()) {
                Machine machine = environment.leaderOf(group).orElse(null);
                asked = machine == null ? null : machine.process();
                if (machine != null) {
                    machine.call(group, this::send);
                }
            }
            environment.timeline.in(random.nextLong(40 * MILLIS), this::start);
        }
    }

    void stop() {
        stopped = true;
    }

    /** Returns a test of whether the group has answered more from now on, and enough to have been full. */
    BooleanSupplier goesOn() {
        long wanted = Math.max(answered + 20, manyKeys ? 150 : 0);
        return () -> answered > wanted;
    }

    private void send(NodeProcess.Group at) {
        // As a node does, the client's request is checked against the quota of a replica that is up to date.
        at.replica().readBarrier().thenCompose(current -> propose(at)).whenComplete((outcome, failure) -> {
            asked = null;
            answered += failure == null ? 1 : 0;
        });
    }

    private CompletableFuture<Outcome> propose(NodeProcess.Group at) {
        Keyspace keyspace = at.replica().keyspace();
        Command write = reads && random.nextInt(20) == 0 ? readAll() : smallKeys ? fill() : overwrite();
        if (keyspace.sizeBytes() + RequestCodec.size(Request.of(write)) <= quotaBytes) {
            return propose(
                    at, write, write instanceof TxnOperation.Txn ? Fault.LARGE_TRANSACTIONS : Fault.LARGE_VALUES);
        }
        return deletes && random.nextInt(4) == 0
                ? propose(at, new TxnOperation.DeleteRange(KeyRange.ALL, random.nextBoolean()), Fault.LARGE_DELETES)
                : propose(at, new Command.Compact(keyspace.revision()), Fault.FULL_QUOTAS);
    }

    private CompletableFuture<Outcome> propose(NodeProcess.Group at, Command command, Fault counted) {
        return at.replica().propose(Request.of(command)).thenApply(outcome -> {
            Objects.requireNonNull(at.memory()).answered(outcome);
            if (!(outcome instanceof Outcome.Refused)) {
                environment.count(counted);
            }
            environment.tell(
                    "group " + group, counted + " -> " + outcome.getClass().getSimpleName());
            return outcome;
        });
    }

    private Command fill() {
        List<TxnOperation> puts = new ArrayList<>();
        while (puts.size() < OPERATIONS_MAX) {
            puts.add(TxnOperation.Put.of(Bytes.utf8(Long.toString(keys++)), SMALL));
        }
        return new TxnOperation.Txn(List.of(), puts, List.of());
    }

    private Command overwrite() {
        return TxnOperation.Put.of(
                Bytes.utf8("large-" + random.nextInt(7)),
                Bytes.owning(new byte[random.nextInt(REQUEST_BYTES_MAX - 100)]));
    }

    private Command readAll() {
        List<TxnOperation> operations = new ArrayList<>(List.of(TxnOperation.Put.of(SMALL, SMALL)));
        for (int left = random.nextInt(1, OPERATIONS_MAX); left > 0; left--) {
            operations.add(TxnOperation.Range.latest(KeyRange.ALL));
        }
        return new TxnOperation.Txn(List.of(), operations, List.of());
    }
}
