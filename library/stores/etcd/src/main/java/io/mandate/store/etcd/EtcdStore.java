package io.mandate.store.etcd;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.ConditionalDelete;
import io.mandate.election.store.ConditionalPut;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseBinding;
import io.mandate.election.store.LeaseGrant;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.RequestLimits;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.StoreGuarantees;
import io.mandate.election.store.Watch;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.KeyValue;
import io.mandate.etcdapi.LeaseGrantRequest;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.etcdapi.LeaseRevokeRequest;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RangeResponse;
import io.mandate.etcdapi.RequestOp;
import io.mandate.etcdapi.ResponseOp;
import io.mandate.etcdapi.TxnRequest;
import io.mandate.etcdapi.TxnResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The election library's store on anything that speaks etcd v3: a Mandate cluster, a Mandate node in this JVM, or etcd
 * from 3.4 on.
 *
 * <p>Leases are kept in milliseconds from 100 ms on by Mandate, and in whole seconds from 2 s on by etcd.
 * {@link Entry#version} is a key's {@code mod_revision} and {@link Entry#creation} its {@code create_revision}, which
 * outlive deletes.
 *
 * <p><b>Lost answers.</b> Requests are sent again, by another endpoint if there is one, until the time-out. A
 * compare-and-set sent twice takes effect once, because its compare does not hold a second time. A refusal may hide a
 * first attempt that took effect. On Mandate, request ids resolve that for keys on a lease that was granted here: the
 * store keeps the first answer. Otherwise this store reads the key: if it has the value and the lease of the request,
 * the request counts as successful. So if two writers write the same value on the same lease upon the same version,
 * both may be told that they succeeded; values that name their writer avoid it.
 *
 * <p>Leases are granted, renewed and revoked on a second connection, so that they never wait for keys and watches.
 *
 * <p>Thread-safe.
 */
public final class EtcdStore implements LeaseStore {
    private static final Logger LOG = LoggerFactory.getLogger(EtcdStore.class);

    private static final long MANDATE_TTL_MILLIS_MIN = 100;
    private static final long ETCD_TTL_MILLIS_MIN = 2_000;
    private static final long ETCD_TTL_MILLIS_STEP = 1_000;

    static final int RESPONSE_BYTES_MAX = 64 << 20;

    private final Endpoints endpoints;
    private final Unary unary;
    private final Unary ofLeases;
    private final KeepAlives keepAlives;
    /** Each lease that is bound to its connection has a stream of its own. */
    private final Map<Long, KeepAlives> bound = new ConcurrentHashMap<>();

    private final Watches watches;
    private final RequestIds requestIds = new RequestIds();
    private final StoreGuarantees guarantees;
    private final AtomicBoolean raisedTtlTold = new AtomicBoolean();
    private final int groups;
    private final long timeoutMillis;
    /**
     * The TTLs granted here: answers to renewals have whole seconds, rounded up, which would promise too much. Leases
     * are renewed by the connection that granted them.
     */
    private final Map<Long, Long> ttlMillisByLease = new ConcurrentHashMap<>();

    private EtcdStore(Endpoints endpoints, Duration requestTimeout, int group) {
        this.endpoints = endpoints;
        this.unary = new Unary(endpoints, Endpoints.Lane.KEYS, requestTimeout);
        this.ofLeases = new Unary(endpoints, Endpoints.Lane.LEASES, requestTimeout);
        this.keepAlives = new KeepAlives(endpoints, requestTimeout, KeepAlives.Streams.PLAIN);
        this.watches = new Watches(endpoints);
        this.timeoutMillis = requestTimeout.toMillis();
        this.groups = new Greeting(endpoints, timeoutMillis).askGroups(group);
        boolean mandate = groups > 0;
        this.guarantees = new StoreGuarantees(
                (mandate ? "Mandate at " : "etcd at ") + endpoints.name(),
                StoreGuarantees.Expiry.STORE,
                mandate ? MANDATE_TTL_MILLIS_MIN : ETCD_TTL_MILLIS_MIN,
                mandate ? 1 : ETCD_TTL_MILLIS_STEP,
                true,
                true);
    }

    /**
     * Connects to a store, and finds out whether it is a Mandate or an etcd.
     *
     * @throws StoreException if no endpoint answers within 10 s, or the request time-out if that is longer; if all
     *     refuse connections, already after the request time-out; at once if the store refuses the user. A process that
     *     is busy with its start waits until it is a minute old
     * @throws IllegalArgumentException if a certificate or a key cannot be used
     */
    public static EtcdStore connect(EtcdOptions options) {
        return connect(options, builder -> {});
    }

    /**
     * As {@link #connect(EtcdOptions)}, with further settings of gRPC, such as interceptors that trace.
     *
     * @param customizer gets the builder of each endpoint's channel; it must not enable retries
     */
    public static EtcdStore connect(EtcdOptions options, Consumer<ManagedChannelBuilder<?>> customizer) {
        List<ManagedChannelBuilder<?>> builders =
                options.security().channelBuilders(Endpoint.parseAll(options.endpoints()));
        builders.forEach(builder -> customizer.accept(
                builder.maxInboundMessageSize(RESPONSE_BYTES_MAX).directExecutor()));
        Endpoints endpoints = new Endpoints(
                builders.stream().map(ManagedChannelBuilder::build).toList(),
                builders.stream().map(ManagedChannelBuilder::build).toList(),
                String.join(",", options.endpoints()),
                options.group());
        try {
            return new EtcdStore(endpoints, options.requestTimeout(), options.group());
        } catch (RuntimeException unreachable) {
            endpoints.close();
            throw unreachable;
        }
    }

    /**
     * As {@link #connect(EtcdOptions)}, with the defaults:
     * {@code connect("http://10.0.0.1:2379,http://10.0.0.2:2379")}.
     */
    public static EtcdStore connect(String endpoints) {
        return connect(EtcdOptions.ofAddress(endpoints));
    }

    /**
     * A store behind a channel of the caller's, such as that of a node in this JVM. Closing the store shuts it down.
     */
    public static EtcdStore on(ManagedChannel channel) {
        return on(channel, 0);
    }

    /** As {@link #on(ManagedChannel)}, in a group of a store with several. */
    public static EtcdStore on(ManagedChannel channel, int group) {
        return new EtcdStore(
                new Endpoints(List.of(channel), List.of(channel), channel.authority(), group),
                EtcdOptions.REQUEST_TIMEOUT_DEFAULT,
                group);
    }

    /**
     * Connects to the group that an election of this name belongs to: asks the store how many groups it has, and
     * chooses by {@link #groupOf}. The options' own group does not matter.
     *
     * @throws StoreException as {@link #connect(EtcdOptions)}
     */
    public static EtcdStore connectFor(String election, EtcdOptions options) {
        return connectFor(election, options, builder -> {});
    }

    /** As {@link #connectFor(String, EtcdOptions)}, with the customizer of {@link #connect(EtcdOptions, Consumer)}. */
    public static EtcdStore connectFor(
            String election, EtcdOptions options, Consumer<ManagedChannelBuilder<?>> customizer) {
        EtcdStore first = connect(options.withGroup(0), customizer);
        int group = groupOf(election, Math.max(1, first.groups));
        if (group == 0) {
            return first;
        }
        first.close();
        return connect(options.withGroup(group), customizer);
    }

    /**
     * The group of an election, the same for ever and in every language: CRC-32C (Castagnoli, RFC 3720 appendix B.4) of
     * the name in UTF-8, unsigned, modulo the number of groups. Of a name with slashes only what stands before the
     * first one counts, so that everything under {@code orders/} is in one group, and one lease will do for it.
     *
     * @param groups how many there are, 1 or more
     */
    public static int groupOf(String election, int groups) {
        if (groups < 1) {
            throw new IllegalArgumentException(groups + " groups: a store has 1 or more");
        }
        int slash = election.indexOf('/');
        CRC32C crc = new CRC32C();
        crc.update((slash < 0 ? election : election.substring(0, slash)).getBytes(StandardCharsets.UTF_8));
        return (int) (crc.getValue() % groups);
    }

    /** How many groups the store has; 0 if it is an etcd, which knows of none. */
    public int groups() {
        return groups;
    }

    @Override
    public StoreGuarantees guarantees() {
        return guarantees;
    }

    @Override
    public CompletableFuture<Optional<Entry>> read(String key) {
        RangeRequest range = RangeRequest.newBuilder().setKey(key(key)).build();
        return range(range).thenApply(EtcdStore::first);
    }

    private static Optional<Entry> first(RangeResponse answer) {
        return answer.getKvsList().stream().findFirst().map(EtcdStore::entry);
    }

    @Override
    public CompletableFuture<List<Optional<Entry>>> readAll(List<String> keys) {
        RequestLimits.requireBatch(keys.size());
        return ranges(keys.stream()
                        .map(key -> RangeRequest.newBuilder().setKey(key(key)).build())
                        .toList())
                .thenApply(answers -> answers.stream().map(EtcdStore::first).toList());
    }

    @Override
    public CompletableFuture<List<Entry>> list(String prefix, int limit) {
        return range(thoseWith(prefix, limit)).thenApply(EtcdStore::entries);
    }

    @Override
    public CompletableFuture<List<List<Entry>>> listAll(List<String> prefixes, int limit) {
        RequestLimits.requireBatch(prefixes.size());
        return ranges(prefixes.stream().map(prefix -> thoseWith(prefix, limit)).toList())
                .thenApply(answers -> answers.stream().map(EtcdStore::entries).toList());
    }

    private static RangeRequest thoseWith(String prefix, int limit) {
        RequestLimits.requireLimit(limit);
        ByteString first = key(prefix);
        return RangeRequest.newBuilder()
                .setKey(first)
                .setRangeEnd(endOf(first))
                .setSortTarget(RangeRequest.SortTarget.CREATE)
                .setSortOrder(RangeRequest.SortOrder.ASCEND)
                .setLimit(limit)
                .build();
    }

    private static List<Entry> entries(RangeResponse answer) {
        return answer.getKvsList().stream().map(EtcdStore::entry).toList();
    }

    private CompletableFuture<List<RangeResponse>> ranges(List<RangeRequest> ranges) {
        return Batches.ask(ranges, this::rangesAtOnce);
    }

    /** In one transaction, which only reads. */
    private CompletableFuture<List<RangeResponse>> rangesAtOnce(List<RangeRequest> ranges) {
        TxnRequest.Builder all = TxnRequest.newBuilder();
        ranges.forEach(range -> all.addSuccess(RequestOp.newBuilder().setRequestRange(range)));
        return translated(unary.ask(KVGrpc.getTxnMethod(), all.build(), StoreMetadata.none()))
                .thenApply(answer -> answer.getResponsesList().stream()
                        .map(ResponseOp::getResponseRange)
                        .toList());
    }

    private CompletableFuture<RangeResponse> range(RangeRequest range) {
        return translated(unary.ask(KVGrpc.getRangeMethod(), range, StoreMetadata.none()));
    }

    @Override
    public CompletableFuture<CasResult> compareAndSet(String key, long expectedVersion, String value, long leaseId) {
        ConditionalPut change = new ConditionalPut(key, expectedVersion, value);
        TxnRequest txn = swap(change, leaseId);
        return unary.ask(KVGrpc.getTxnMethod(), attempt -> txn, requestIds.of(leaseId))
                .thenApply(answer -> swapped(answer, change, leaseId))
                .exceptionally(failure -> {
                    requireNoSuchLease(leaseId, failure);
                    return new CasResult.NoSuchLease();
                });
    }

    @Override
    public CompletableFuture<List<CasResult>> compareAndSetAll(List<ConditionalPut> changes, long leaseId) {
        RequestLimits.requireBatchOfWrites(
                changes.stream().map(ConditionalPut::key).toList());
        return Batches.ask(changes, some -> swapAtOnce(some, leaseId));
    }

    private CompletableFuture<List<CasResult>> swapAtOnce(List<ConditionalPut> changes, long leaseId) {
        TxnRequest txn = Transactions.all(
                changes.stream().map(change -> swap(change, leaseId)).toList());
        return unary.ask(KVGrpc.getTxnMethod(), attempt -> txn, requestIds.of(leaseId))
                .thenApply(answer -> IntStream.range(0, changes.size())
                        .mapToObj(i -> swapped(answer.getResponses(i).getResponseTxn(), changes.get(i), leaseId))
                        .toList())
                .exceptionally(failure -> {
                    requireNoSuchLease(leaseId, failure);
                    return changes.stream()
                            .<CasResult>map(change -> new CasResult.NoSuchLease())
                            .toList();
                });
    }

    private static TxnRequest swap(ConditionalPut change, long leaseId) {
        RequestLimits.requireWrite(change.key(), change.expectedVersion(), change.value());
        return Transactions.swap(
                ByteString.copyFromUtf8(change.key()),
                change.expectedVersion(),
                ByteString.copyFromUtf8(change.value()),
                leaseId);
    }

    /** Throws the failure if it has another reason. */
    private void requireNoSuchLease(long leaseId, Throwable failure) {
        if (leaseId == 0 || !isNoSuchLease(failure)) {
            throw translate(failure);
        }
    }

    private static CasResult swapped(TxnResponse answer, ConditionalPut change, long leaseId) {
        RangeResponse range =
                answer.getResponses(answer.getResponsesCount() - 1).getResponseRange();
        if (range.getKvsCount() == 0) {
            return new CasResult.Refused(null);
        }
        KeyValue present = range.getKvs(0);
        boolean oursByAnEarlierAttempt = leaseId != 0
                && present.getLease() == leaseId
                && present.getValue().toStringUtf8().equals(change.value());
        return answer.getSucceeded() || oursByAnEarlierAttempt
                ? new CasResult.Written(entry(present))
                : new CasResult.Refused(entry(present));
    }

    @Override
    public CompletableFuture<Boolean> delete(String key, long creation) {
        TxnRequest txn = Transactions.delete(key(key), creation);
        return translated(unary.ask(KVGrpc.getTxnMethod(), txn, StoreMetadata.none()))
                .thenApply(TxnResponse::getSucceeded);
    }

    @Override
    public CompletableFuture<List<Boolean>> deleteAll(List<ConditionalDelete> removals) {
        RequestLimits.requireBatchOfWrites(
                removals.stream().map(ConditionalDelete::key).toList());
        return Batches.ask(removals, this::deleteAtOnce);
    }

    private CompletableFuture<List<Boolean>> deleteAtOnce(List<ConditionalDelete> removals) {
        TxnRequest txn = Transactions.all(removals.stream()
                .map(removal -> Transactions.delete(key(removal.key()), removal.creation()))
                .toList());
        return translated(unary.ask(KVGrpc.getTxnMethod(), txn, StoreMetadata.none()))
                .thenApply(answer -> answer.getResponsesList().stream()
                        .map(response -> response.getResponseTxn().getSucceeded())
                        .toList());
    }

    @Override
    public CompletableFuture<LeaseGrant> grant(long ttlMillis) {
        guarantees.requireElectable(ttlMillis);
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setTTL((ttlMillis + 999) / 1_000).build();
        return translated(ofLeases.ask(LeaseGrpc.getLeaseGrantMethod(), request, StoreMetadata.ttlMillis(ttlMillis)))
                .thenApply(granted -> {
                    if (granted.getTTL() > request.getTTL()) {
                        tellRaisedTtl(ttlMillis, granted.getTTL() * 1_000);
                    }
                    ttlMillisByLease.put(granted.getID(), ttlMillis);
                    requestIds.begin(granted.getID());
                    return new LeaseGrant(granted.getID(), ttlMillis);
                });
    }

    /** etcd grants no less than one and a half of its election timeouts. That is safe, and delays a failover. */
    private void tellRaisedTtl(long askedMillis, long grantedMillis) {
        if (!raisedTtlTold.getAndSet(true)) {
            LOG.warn(
                    "ttl-raised store=\"{}\" asked-ms={} granted-ms={} remedy=\"choose that TTL, or shorten the"
                            + " --election-timeout of the store\"",
                    LogText.escaped(endpoints.name()),
                    askedMillis,
                    grantedMillis);
        }
    }

    @Override
    public CompletableFuture<Optional<Long>> renew(long leaseId) {
        return bound.getOrDefault(leaseId, keepAlives)
                .renew(leaseId)
                .thenApply(seconds -> {
                    if (seconds <= 0) {
                        forget(leaseId);
                        return Optional.<Long>empty();
                    }
                    return Optional.of(ttlMillisByLease.getOrDefault(leaseId, seconds * 1_000));
                })
                .exceptionally(failure -> {
                    throw translate(failure);
                });
    }

    @Override
    public LeaseBinding bindToConnection(LeaseGrant lease, long graceMillis, LeaseBinding.Listener listener) {
        if (groups == 0) {
            return LeaseStore.super.bindToConnection(lease, graceMillis, listener);
        }
        KeepAlives own =
                new KeepAlives(endpoints, Duration.ofMillis(timeoutMillis), new BoundStreams(graceMillis, listener));
        bound.put(lease.leaseId(), own);
        listener.renewNow();
        return () -> {
            bound.remove(lease.leaseId(), own);
            own.close();
        };
    }

    @Override
    public CompletableFuture<Void> revoke(long leaseId) {
        forget(leaseId);
        LeaseRevokeRequest request =
                LeaseRevokeRequest.newBuilder().setID(leaseId).build();
        return ofLeases.ask(LeaseGrpc.getLeaseRevokeMethod(), request, StoreMetadata.none())
                .<Void>thenApply(revoked -> null)
                .exceptionally(failure -> {
                    if (isNoSuchLease(failure)) {
                        return null;
                    }
                    throw translate(failure);
                });
    }

    private void forget(long leaseId) {
        ttlMillisByLease.remove(leaseId);
        requestIds.forget(leaseId);
    }

    @Override
    public Watch watch(String prefix, Runnable changed) {
        ByteString first = key(prefix);
        return watches.add(first, endOf(first), keys -> changed.run());
    }

    @Override
    public Watch watchKeys(String prefix, Consumer<Optional<String>> changed) {
        ByteString first = key(prefix);
        return watches.add(first, endOf(first), keys -> {
            if (keys.isEmpty()) {
                changed.accept(Optional.empty());
            }
            keys.forEach(key -> changed.accept(Optional.of(key)));
        });
    }

    /**
     * A transaction that can be repeated without harm.
     *
     * @param leaseId the session by which Mandate recognizes repetitions
     * @param attempts gets the number of each attempt, from 1
     */
    CompletableFuture<TxnResponse> transact(TxnRequest txn, long leaseId, IntConsumer attempts) {
        Unary.OfAttempt<TxnRequest> request = attempt -> {
            attempts.accept(attempt);
            return txn;
        };
        return translated(unary.ask(KVGrpc.getTxnMethod(), request, requestIds.of(leaseId)));
    }

    /** Whether the store found the request malformed or too large, and so did nothing. For short answers. */
    static boolean isRefused(Throwable failure) {
        Status status = Status.fromThrowable(failure);
        return status.getCode() == Status.Code.INVALID_ARGUMENT || Refusals.isTooLarge(status);
    }

    static boolean isNoSuchLease(Throwable failure) {
        return Status.fromThrowable(failure).getCode() == Status.Code.NOT_FOUND;
    }

    private <A> CompletableFuture<A> translated(CompletableFuture<A> answer) {
        return answer.exceptionally(failure -> {
            throw translate(failure);
        });
    }

    /** Everything that is not an answer becomes a failure of the store, with the store's own text. */
    private StoreException translate(Throwable failure) {
        Throwable cause = Causes.unwrap(failure);
        if (cause instanceof StoreException known) {
            return known;
        }
        String words = cause instanceof StatusRuntimeException refused
                ? refused.getStatus().getCode() + ": " + refused.getStatus().getDescription()
                        + Refusals.remedy(refused.getStatus())
                : "no answer within " + timeoutMillis + " ms";
        return new StoreException("the store at " + endpoints.name() + " refused or failed: " + words, cause);
    }

    private static ByteString key(String key) {
        RequestLimits.requireKey(key);
        return ByteString.copyFromUtf8(key);
    }

    /** The first key after all with this prefix. */
    static ByteString endOf(ByteString prefix) {
        byte[] end = prefix.toByteArray();
        for (int last = end.length - 1; last >= 0; last--) {
            if (end[last] != (byte) 0xff) {
                end[last]++;
                return ByteString.copyFrom(Arrays.copyOf(end, last + 1));
            }
        }
        // etcd's notation for "to the end".
        return ByteString.copyFrom(new byte[1]);
    }

    private static Entry entry(KeyValue kv) {
        return new Entry(
                kv.getKey().toStringUtf8(),
                kv.getValue().toStringUtf8(),
                kv.getModRevision(),
                kv.getCreateRevision(),
                kv.getLease());
    }

    @Override
    public boolean isClosed() {
        return endpoints.isClosed();
    }

    @Override
    public void close() {
        keepAlives.close();
        bound.values().forEach(KeepAlives::close);
        watches.close();
        endpoints.close();
    }
}
