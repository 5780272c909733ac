package io.mandate.verify.simulation.store;

import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Compare;
import io.mandate.keyspace.api.Event;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.server.raft.Replica;
import io.mandate.server.raft.ReplicationException;
import io.mandate.verify.history.ClientOperation;
import io.mandate.verify.history.HistoryChecker;
import io.mandate.verify.history.KeyVersion;
import io.mandate.verify.history.LincheckJudge;
import io.mandate.verify.history.LogEntry;
import io.mandate.verify.history.Violation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The clients of one group, which write unique values and read them back through any node. At the end, the
 * {@link HistoryChecker} decides whether what they saw is strictly serializable (S1 to S3).
 */
final class HistoryClients {
    /** The keys that are written without a lease; those with one follow. */
    static final int KEYS = 5;

    /** The keys of large values follow this number, which no key of a lease reaches. */
    private static final int FILLED_KEYS = 50_000;

    private static final long FILL_POLL_NANOS = 20 * Environment.MILLIS;

    private final Environment environment;
    private final int group;
    private final List<Write> writes = new ArrayList<>();
    private final List<ClientOperation> reads = new ArrayList<>();

    /** The writes that are sent once, with the nodes that have not answered them yet. */
    private final Map<Write, NodeProcess> unanswered = new LinkedHashMap<>();

    /** The latest modification revisions that clients have seen, for comparisons. */
    private final Map<Integer, Long> seenRevisions = new HashMap<>();

    private long lastValue;
    private long acknowledged;

    /** A write, and what its client knows of it. */
    final class Write {
        private final int key;
        private final long value = ++lastValue;
        private final long expectedModRevision;
        private final long callNanos = environment.timeline.nowNanos();
        private ClientOperation.Outcome outcome = ClientOperation.Outcome.UNKNOWN;
        private boolean neverApplied;
        private long revision;
        private KeyVersion seen = KeyVersion.ABSENT;
        private long returnNanos;

        private Write(int key, long expectedModRevision) {
            this.key = key;
            this.expectedModRevision = expectedModRevision;
            writes.add(this);
        }

        TxnOperation.Put put(long leaseId) {
            boolean padded = environment.random.nextInt(20) == 0;
            return put(leaseId, padded ? environment.random.nextInt(environment.valueBytesMax) : 0);
        }

        private TxnOperation.Put put(long leaseId, int paddingBytes) {
            Bytes text = Bytes.utf8(value + " ".repeat(paddingBytes));
            return new TxnOperation.Put(keyOf(key), text, leaseId, false, false, false);
        }

        private Command compareAndPut() {
            return new TxnOperation.Txn(
                    List.of(Compare.number(
                            keyOf(key), Compare.Target.MOD_REVISION, Compare.Relation.EQUAL, expectedModRevision)),
                    List.of(put(0)),
                    List.of(TxnOperation.Range.latest(KeyRange.single(keyOf(key)))));
        }

        /** The first answer counts. Returns whether the write is decided. */
        boolean answered(@Nullable Outcome answer, @Nullable Throwable failure) {
            if (returnNanos > 0) {
                return true;
            }
            if (answer == null) {
                tell(this, String.valueOf(failure == null ? null : failure.getMessage()));
                return false;
            }
            returnNanos = environment.timeline.nowNanos();
            revision = answer.revision();
            if (answer instanceof Outcome.Refused refused) {
                neverApplied = refused.reason() != Outcome.Refused.Reason.REQUEST_FORGOTTEN;
                tell(this, "refused: " + refused.reason());
            } else if (answer instanceof Outcome.Decided decided && !decided.succeeded()) {
                outcome = ClientOperation.Outcome.REFUSED;
                seen = seen(decided.outcomes().getFirst());
                seenRevisions.merge(key, seen.modRevision(), Math::max);
                tell(this, "has changed: " + describe(seen));
            } else {
                outcome = ClientOperation.Outcome.APPLIED;
                seenRevisions.merge(key, revision, Math::max);
                acknowledged++;
                tell(this, "revision " + revision);
            }
            return true;
        }

        /** As {@link #answered}, for a write that is not repeated. */
        void ended(@Nullable Outcome answer, @Nullable Throwable failure) {
            if (!answered(answer, failure) && failure != null) {
                ReplicationException.Kind kind = ReplicationException.kindOf(failure);
                neverApplied = kind != null && !kind.isIndeterminate();
            }
        }

        private ClientOperation operation() {
            return new ClientOperation.Write(
                    key, value, expectedModRevision, outcome, revision, seen, callNanos, returnNanos);
        }

        @Override
        public String toString() {
            String condition = expectedModRevision == ClientOperation.Write.UNCONDITIONAL
                    ? ""
                    : " if its revision is " + expectedModRevision;
            return "put " + keyOf(key) + " = " + value + condition;
        }
    }

    HistoryClients(Environment environment, int group) {
        this.environment = environment;
        this.group = group;
    }

    static Bytes keyOf(int key) {
        return Bytes.utf8("key-" + key);
    }

    private static int keyIn(KeyValue keyValue) {
        return Integer.parseInt(keyValue.key().toString().substring("key-".length()));
    }

    private static KeyVersion versionOf(KeyValue keyValue) {
        return new KeyVersion(
                Long.parseLong(new String(keyValue.value().sharedArray(), StandardCharsets.US_ASCII).strip()),
                keyValue.modRevision(),
                keyValue.createRevision(),
                keyValue.version());
    }

    private static KeyVersion seen(Outcome ranged) {
        List<KeyValue> found = ((Outcome.Ranged) ranged).keyValues();
        return found.isEmpty() ? KeyVersion.ABSENT : versionOf(found.getFirst());
    }

    private void tell(Object request, String answer) {
        environment.timeline.tell(() -> Environment.line("group " + group, request + " -> " + answer));
    }

    private static String describe(KeyVersion seen) {
        return seen.equals(KeyVersion.ABSENT) ? "absent" : seen.value() + " of revision " + seen.modRevision();
    }

    /** The number of writes that clients know to be applied. */
    long acknowledged() {
        return acknowledged;
    }

    /** Calls a node, if it runs, from another thread of its process. */
    void call(Machine machine, Consumer<NodeProcess.Group> request) {
        machine.call(group, request);
    }

    /** One of the keys that are written without a lease. */
    int anyKey() {
        return environment.origin.firstNumber() + environment.random.nextInt(KEYS);
    }

    /** Writes to any of the keys, in half of the cases if it was not changed meanwhile. */
    void write(Machine machine) {
        call(machine, at -> {
            int key = anyKey();
            boolean compares = environment.random.nextBoolean();
            Write write = compares ? new Write(key, seenRevisions.getOrDefault(key, 0L)) : begin(key);
            propose(at, write, compares ? write.compareAndPut() : write.put(0));
        });
    }

    private CompletableFuture<Outcome> propose(NodeProcess.Group at, Write write, Command command) {
        unanswered.put(write, at.process());
        return at.replica().propose(Request.of(command)).whenComplete((answer, failure) -> {
            unanswered.remove(write);
            write.ended(answer, failure);
            if (answer != null && at.replica().keyspace().revision() < answer.revision()) {
                environment.timeline.violated("Own Write", write + " was acknowledged by a member that lacks it");
            }
        });
    }

    /** Writes large values to so many further keys, one after the other. Each is tried until it is acknowledged. */
    void fill(int values, int bytes) {
        if (values == 0) {
            return;
        }
        NodeProcess process = environment.leaderOf(group).map(Machine::process).orElse(null);
        if (process == null) {
            environment.timeline.in(FILL_POLL_NANOS, () -> fill(values, bytes));
            return;
        }
        Write write = begin(FILLED_KEYS + values);
        unanswered.put(write, process);
        process.machine().later(process, 0, () -> propose(process.group(group), write, write.put(0, bytes)));
        environment.timeline.in(FILL_POLL_NANOS, () -> fillAfter(write, process, values, bytes));
    }

    private void fillAfter(Write write, NodeProcess process, int values, int bytes) {
        if (unanswered.containsKey(write) && process.isRunning()) {
            environment.timeline.in(FILL_POLL_NANOS, () -> fillAfter(write, process, values, bytes));
        } else {
            fill(write.outcome == ClientOperation.Outcome.APPLIED ? values - 1 : values, bytes);
        }
    }

    /** Writes, and then waits for a read barrier. Runs {@code served} if both succeed. */
    void probe(Machine machine, Runnable served) {
        call(machine, at -> {
            Write write = begin(anyKey());
            propose(at, write, write.put(0)).thenAccept(answer -> {
                if (!(answer instanceof Outcome.Refused)) {
                    at.replica().readBarrier().thenRun(served);
                }
            });
        });
    }

    /** The nodes of these machines have answered all writes from before that time, if only with a failure. */
    void requireAnswers(long beforeNanos, Predicate<Machine> healthy) {
        unanswered.forEach((write, process) -> {
            if (write.callNanos < beforeNanos && process.isRunning() && healthy.test(process.machine())) {
                environment.timeline.violated(
                        "Timeout", process.machine() + " has not answered " + write + " within the request timeout");
            }
        });
    }

    /** A write that the caller sends. */
    Write begin(int key) {
        return new Write(key, ClientOperation.Write.UNCONDITIONAL);
    }

    void read(Machine machine) {
        call(machine, at -> {
            int key = anyKey();
            long callNanos = environment.timeline.nowNanos();
            Replica replica = at.replica();
            replica.readBarrier().thenRun(() -> {
                Outcome answer = replica.keyspace().range(TxnOperation.Range.latest(KeyRange.single(keyOf(key))));
                KeyVersion seen = seen(answer);
                seenRevisions.merge(key, seen.modRevision(), Math::max);
                reads.add(new ClientOperation.Read(
                        key, answer.revision(), seen, callNanos, environment.timeline.nowNanos()));
                tell("read " + keyOf(key), describe(seen));
            });
        });
    }

    /** Checks everything that the clients saw against what was applied. */
    void check(GroupChecker checker) {
        List<Event> history = checker.history();
        List<LogEntry> log = new ArrayList<>(history.size());
        Set<Long> values = new HashSet<>();
        for (Event event : history) {
            KeyVersion state = event.type() == Event.Type.DELETE
                    ? new KeyVersion(0, event.revision(), 0, 0)
                    : versionOf(event.keyValue());
            values.add(state.value());
            log.add(new LogEntry(keyIn(event.keyValue()), state));
        }
        List<ClientOperation> operations = new ArrayList<>(reads);
        for (Write write : writes) {
            if (write.neverApplied && values.contains(write.value)) {
                environment.timeline.violated("S1", write + " was refused, and is applied");
            }
            if (!write.neverApplied) {
                operations.add(write.operation());
            }
        }
        List<Violation> violations = HistoryChecker.check(log, checker.firstRevision(), operations);
        if (!violations.isEmpty()) {
            Violation first = violations.getFirst();
            environment.timeline.violated(
                    invariant(first.rule()), "group " + group + ": " + first + lincheck(log, operations));
        }
    }

    /** A second opinion, on the keys that no lease has deleted: its register knows nothing of deletions. */
    private static String lincheck(List<LogEntry> log, List<ClientOperation> operations) {
        Set<Integer> deleted = log.stream()
                .filter(entry -> entry.state().value() == 0)
                .map(LogEntry::key)
                .collect(Collectors.toSet());
        List<ClientOperation> judged = operations.stream()
                .filter(operation -> !deleted.contains(operation.key()))
                .toList();
        return LincheckJudge.judge(judged).refused().stream()
                .findFirst()
                .map(window -> "; Lincheck refuses it too: " + window)
                .orElse("");
    }

    private static String invariant(Violation.Rule rule) {
        return switch (rule) {
            case LOST_ACKNOWLEDGEMENT -> "S2";
            case DOUBLE_APPLY -> "S3";
            default -> "S1";
        };
    }
}
