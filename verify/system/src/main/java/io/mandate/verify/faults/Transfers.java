package io.mandate.verify.faults;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.mandate.etcdapi.Compare;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.KeyValue;
import io.mandate.etcdapi.TxnRequest;
import io.mandate.etcdapi.TxnResponse;
import io.mandate.verify.history.ClientOperation;
import io.mandate.verify.history.ClientOperation.Outcome;
import io.mandate.verify.history.ClientOperation.Write;
import io.mandate.verify.history.KeyVersion;
import io.mandate.verify.process.Pause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Clients that move amounts between accounts, whose sum stays 0. One transaction reads all accounts. Another compares
 * and writes two of them, and also writes a key of the history, so the checkers notice if it is lost or repeated.
 */
final class Transfers implements AutoCloseable {
    static final ByteString PREFIX = ByteString.copyFromUtf8("account/");

    private static final int ACCOUNTS = 5;
    private static final int CLIENTS = 2;
    private static final int AMOUNT_MAX = 100;
    private static final int REQUESTS_PER_TURN = 2;
    private static final long PAUSE_MILLIS_MIN = 50;

    /** Above the values of the {@link Workload}. */
    private final AtomicLong uniqueValues = new AtomicLong(1L << 40);

    private final GroupStore store;
    private final int keys;
    private final Duration pause;
    private final Queue<ClientOperation> history = new ConcurrentLinkedQueue<>();
    private final AtomicReference<@Nullable String> torn = new AtomicReference<>();
    private final List<CompletableFuture<Void>> clients = new ArrayList<>();
    private volatile boolean stopping;

    Transfers(GroupStore store, int keys, long requestsPerSecondMax, long seed) {
        this.store = store;
        this.keys = keys;
        this.pause = Duration.ofMillis(
                Math.max(PAUSE_MILLIS_MIN, 1_000L * CLIENTS * REQUESTS_PER_TURN / requestsPerSecondMax));
        SplittableRandom seeds = new SplittableRandom(seed);
        for (int client = 0; client < CLIENTS; client++) {
            SplittableRandom random = seeds.split();
            clients.add(CompletableFuture.runAsync(
                    () -> run(random),
                    task -> HistoryWatch.daemon(task, "transfers").start()));
        }
    }

    private void run(SplittableRandom random) {
        while (!stopping) {
            Pause.of(pause);
            try {
                transfer(readAll(kv(random)), kv(random), random);
            } catch (StatusRuntimeException unanswered) {
                // The next turn may choose another node.
            }
        }
    }

    private KVGrpc.KVBlockingStub kv(SplittableRandom random) {
        return KVGrpc.newBlockingStub(store.channel(random.nextInt(store.size())))
                .withDeadlineAfter(1, TimeUnit.SECONDS);
    }

    private List<KeyValue> readAll(KVGrpc.KVBlockingStub kv) {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        for (int account = 0; account < ACCOUNTS; account++) {
            request.addSuccessBuilder().getRequestRangeBuilder().setKey(account(account));
        }
        List<KeyValue> accounts = kv.txn(request.build()).getResponsesList().stream()
                .map(answer -> answer.getResponseRange().getKvsList().stream()
                        .findFirst()
                        .orElse(KeyValue.getDefaultInstance()))
                .toList();
        if (accounts.stream().mapToLong(Transfers::balance).sum() != 0) {
            torn.compareAndSet(
                    null, accounts.stream().map(Transfers::balance).toList().toString());
        }
        return accounts;
    }

    /** A refused transfer is left out of the history, where its value would then have no writer. */
    private void transfer(List<KeyValue> accounts, KVGrpc.KVBlockingStub kv, SplittableRandom random) {
        int from = random.nextInt(ACCOUNTS);
        int to = (from + random.nextInt(1, ACCOUNTS)) % ACCOUNTS;
        long amount = random.nextInt(1, AMOUNT_MAX);
        int key = random.nextInt(keys);
        long value = uniqueValues.incrementAndGet();
        TxnRequest.Builder request = TxnRequest.newBuilder();
        change(request, from, accounts.get(from), -amount);
        put(request, HistoryKeys.key(key), value);
        change(request, to, accounts.get(to), amount);
        long callNanos = System.nanoTime();
        Outcome outcome = Outcome.APPLIED;
        long revision = 0;
        try {
            TxnResponse response = kv.txn(request.build());
            if (!response.getSucceeded()) {
                return;
            }
            revision = response.getHeader().getRevision();
        } catch (StatusRuntimeException unanswered) {
            outcome = Outcome.UNKNOWN;
        }
        history.add(new Write(
                key, value, Write.UNCONDITIONAL, outcome, revision, KeyVersion.ABSENT, callNanos, System.nanoTime()));
    }

    private static void change(TxnRequest.Builder request, int account, KeyValue seen, long amount) {
        request.addCompareBuilder()
                .setTarget(Compare.CompareTarget.MOD)
                .setKey(account(account))
                .setModRevision(seen.getModRevision());
        put(request, account(account), balance(seen) + amount);
    }

    private static void put(TxnRequest.Builder request, ByteString key, long value) {
        request.addSuccessBuilder().getRequestPutBuilder().setKey(key).setValue(HistoryKeys.value(value));
    }

    private static ByteString account(int account) {
        return PREFIX.concat(ByteString.copyFromUtf8(Integer.toString(account)));
    }

    private static long balance(KeyValue account) {
        return account.getValue().isEmpty() ? 0 : HistoryKeys.parse(account).value();
    }

    /** Returns the writes to the keys of the history. */
    List<ClientOperation> stop() {
        stopping = true;
        clients.forEach(CompletableFuture::join);
        return List.copyOf(history);
    }

    void readOnceMore() {
        readAll(KVGrpc.newBlockingStub(store.channel(store.awaitLeader())).withDeadlineAfter(1, TimeUnit.MINUTES));
    }

    void check(Consumer<String> failures) {
        if (torn.get() != null) {
            failures.accept("TRANSACTION_TORN: the balances " + torn.get() + " do not add up to 0");
        }
    }

    @Override
    public void close() {
        stopping = true;
    }
}
