package io.mandate.verify.faults;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.KeyValue;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.TxnRequest;
import io.mandate.verify.history.ClientOperation;
import io.mandate.verify.history.ClientOperation.Outcome;
import io.mandate.verify.history.ClientOperation.Write;
import io.mandate.verify.history.KeyVersion;
import io.mandate.verify.history.LogEntry;
import io.mandate.verify.process.Pause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * A client that writes large values, so that snapshots take long. Unlike the {@link Workload}, it waits for slow disks.
 * Each of its transactions also writes a key of the history, from whose value the large one follows. So the log says
 * what the store must hold at the end. Not thread-safe.
 */
final class Ballast {
    /** Above all other keys, so that a watch can leave it out. */
    static final ByteString PREFIX = ByteString.copyFromUtf8("~ballast/");

    static final int PARTS = 200;
    private static final int PART_BYTES = 256 << 10;

    /** Above the request timeout of both servers. */
    private static final long REQUEST_SECONDS_MAX = 8;

    private static final Duration PAUSE_AFTER_ERROR = Duration.ofMillis(100);

    private final GroupStore store;
    private final int keys;
    private final List<ClientOperation> history = new ArrayList<>();
    private final Map<Long, Integer> partOfValue = new HashMap<>();

    /** Above the values of the {@link Transfers}. */
    private long lastValue = 1L << 41;

    private int node;

    Ballast(GroupStore store, int keys) {
        this.store = store;
        this.keys = keys;
    }

    /** Writes one part anew, and returns whether that was acknowledged in time. */
    boolean write(int part, Duration timeout) {
        return repeat(timeout, value -> {
            partOfValue.put(value, part);
            TxnRequest.Builder request = TxnRequest.newBuilder();
            request.addSuccessBuilder().getRequestPutBuilder().setKey(key(part)).setValue(content(value));
            return request;
        });
    }

    /** Writes only a key of the history, and returns whether that was acknowledged in time. */
    boolean probe(Duration timeout) {
        return repeat(timeout, value -> TxnRequest.newBuilder());
    }

    private boolean repeat(Duration timeout, LongFunction<TxnRequest.Builder> requestOfValue) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (deadlineNanos - System.nanoTime() > 0) {
            lastValue++;
            if (send(requestOfValue.apply(lastValue), lastValue, deadlineNanos)) {
                return true;
            }
            node = (node + 1) % store.size();
            store.cluster().node(node).channel().resetConnectBackoff();
            Pause.of(PAUSE_AFTER_ERROR);
        }
        return false;
    }

    private boolean send(TxnRequest.Builder request, long value, long deadlineNanos) {
        int key = Math.floorMod(value, keys);
        request.addSuccessBuilder()
                .getRequestPutBuilder()
                .setKey(HistoryKeys.key(key))
                .setValue(HistoryKeys.value(value));
        long callNanos = System.nanoTime();
        long timeoutNanos = Math.min(deadlineNanos - callNanos, TimeUnit.SECONDS.toNanos(REQUEST_SECONDS_MAX));
        Outcome outcome = Outcome.APPLIED;
        long revision = 0;
        try {
            revision = KVGrpc.newBlockingStub(store.channel(node))
                    .withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS)
                    .txn(request.build())
                    .getHeader()
                    .getRevision();
        } catch (StatusRuntimeException unanswered) {
            outcome = Outcome.UNKNOWN;
        }
        history.add(new Write(
                key, value, Write.UNCONDITIONAL, outcome, revision, KeyVersion.ABSENT, callNanos, System.nanoTime()));
        return outcome == Outcome.APPLIED;
    }

    /** Returns the writes to the keys of the history. */
    List<ClientOperation> operations() {
        return List.copyOf(history);
    }

    /** Reads each part at the log's last revision, and returns how many bytes are as the log says. */
    long check(List<LogEntry> log, Consumer<String> failures) {
        Map<Integer, Long> valueOfPart = new HashMap<>();
        for (LogEntry entry : log) {
            Integer part = partOfValue.get(entry.state().value());
            if (part != null) {
                valueOfPart.put(part, entry.state().value());
            }
        }
        int leader = store.awaitLeader();
        long revision = log.getLast().revision();
        List<Integer> wrong = valueOfPart.entrySet().stream()
                .filter(part -> !read(leader, part.getKey(), revision).equals(List.of(content(part.getValue()))))
                .map(Map.Entry::getKey)
                .toList();
        if (!wrong.isEmpty()) {
            failures.accept("DATA_DIFFER: " + wrong.size() + " large values are missing or wrong, such as "
                    + key(wrong.get(0)).toStringUtf8());
        }
        return (long) (valueOfPart.size() - wrong.size()) * PART_BYTES;
    }

    private List<ByteString> read(int from, int part, long revision) {
        return KVGrpc.newBlockingStub(store.channel(from))
                .withDeadlineAfter(REQUEST_SECONDS_MAX, TimeUnit.SECONDS)
                .range(RangeRequest.newBuilder()
                        .setKey(key(part))
                        .setRevision(revision)
                        .build())
                .getKvsList()
                .stream()
                .map(KeyValue::getValue)
                .toList();
    }

    private static ByteString key(int part) {
        return PREFIX.concat(ByteString.copyFromUtf8(Integer.toString(part)));
    }

    private static ByteString content(long value) {
        byte[] bytes = new byte[PART_BYTES];
        new SplittableRandom(value).nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }
}
