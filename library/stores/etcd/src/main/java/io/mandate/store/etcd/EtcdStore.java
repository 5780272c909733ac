package io.mandate.store.etcd;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.ConditionalDelete;
import io.mandate.election.store.ConditionalPut;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseBinding;
import io.mandate.election.store.LeaseGrant;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.RefusedRequestException;
import io.mandate.election.store.RequestTimeout;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.StoreGuarantees;
import io.mandate.election.store.Watch;
import io.mandate.etcdapi.ProtobufVersion;
import io.mandate.store.etcd.internal.MixedNetty;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * A store on any server that speaks the etcd v3 API: a Mandate cluster, a Mandate node in this JVM, or etcd 3.4 or
 * later.
 *
 * <p>Mandate supports TTLs in milliseconds, from 100 ms. etcd supports TTLs in whole seconds, from 2 s.
 * {@link Entry#version} is a key's {@code mod_revision} and {@link Entry#creation} is its {@code create_revision}, so
 * both keep increasing even if the key is deleted and created again.
 *
 * <p><b>Lost responses.</b> A request without a response is retried until the timeout, on another endpoint if there is
 * one. A compare-and-set that is sent twice takes effect only once, because its comparison fails the second time. That
 * failure can hide a first attempt that succeeded. On Mandate, for keys on a lease that this object granted, request
 * ids solve the problem: the server returns the first response again. In all other cases this object reads the key, and
 * reports success if the key has the value and the lease of the request. So if two writers write the same value with
 * the same lease and expected version, both may be told that they succeeded. To avoid that, include the writer's
 * identity in the value.
 *
 * <p>Leases are granted, renewed and revoked on a second connection, so that renewals never queue behind key requests
 * and watches.
 *
 * <p>This class is thread-safe.
 *
 * @apiNote For applications.
 */
public final class EtcdStore implements LeaseStore, RequestTimeout.Owner {
    private static final long MANDATE_TTL_MILLIS_MIN = 100;
    private static final long ETCD_TTL_MILLIS_MIN = 2_000;
    private static final long ETCD_TTL_MILLIS_STEP = 1_000;

    private final Endpoints endpoints;
    private final RequestTimeout requestTimeout;
    private final KeyReads reads;
    private final KeyWrites writes;
    private final Leases leases;
    private final Watches watches;
    private final StoreGuarantees guarantees;
    private final int groups;

    private EtcdStore(Endpoints endpoints, RequestTimeout requestTimeout, int group) {
        StoreFailures failures = new StoreFailures(endpoints.name(), requestTimeout);
        RequestIds requestIds = new RequestIds();
        Unary ofKeys = new Unary(endpoints, Endpoints.Lane.KEYS, requestTimeout);
        this.endpoints = endpoints;
        this.requestTimeout = requestTimeout;
        this.reads = new KeyReads(ofKeys, failures);
        this.writes = new KeyWrites(ofKeys, requestIds, failures);
        this.leases = new Leases(endpoints, requestTimeout, requestIds, failures);
        this.watches = new Watches(endpoints);
        this.groups = new Greeting(endpoints, requestTimeout.least().toMillis()).askGroups(group);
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
     * Connects to a cluster, and detects whether it is Mandate or etcd. This method blocks until an endpoint answers.
     *
     * <p>It waits for up to 10 s, or for the request timeout if that is longer. If all endpoints refuse connections, it
     * gives up after the request timeout. A JVM that is still busy starting up keeps waiting until it has run for one
     * minute.
     *
     * @throws StoreException if no endpoint answers in time, or immediately if the store refuses the user
     * @throws IllegalArgumentException if a certificate or a key cannot be used
     */
    public static EtcdStore connect(EtcdOptions options) {
        return connect(options, builder -> {});
    }

    /**
     * Connects like {@link #connect(EtcdOptions)}, with additional gRPC settings such as tracing interceptors.
     *
     * @param customizer is called with the channel builder of each endpoint, and must not enable gRPC's retries
     */
    public static EtcdStore connect(EtcdOptions options, Consumer<ManagedChannelBuilder<?>> customizer) {
        ProtobufVersion.requireSupported();
        try {
            return open(options, customizer);
        } catch (StoreException | LinkageError failure) {
            Optional<String> mixed = MixedNetty.in(EtcdStore.class.getClassLoader());
            if (mixed.isPresent() && !(failure instanceof RefusedRequestException)) {
                throw new StoreException(failure.getMessage() + "; " + mixed.get(), failure);
            }
            throw failure;
        }
    }

    private static EtcdStore open(EtcdOptions options, Consumer<ManagedChannelBuilder<?>> customizer) {
        List<ManagedChannelBuilder<?>> builders = options.security().channelBuilders(options.endpoints());
        builders.forEach(builder -> customizer.accept(
                builder.maxInboundMessageSize(Refusals.RESPONSE_BYTES_MAX).directExecutor()));
        Endpoints endpoints = new Endpoints(
                builders.stream().map(ManagedChannelBuilder::build).toList(),
                builders.stream().map(ManagedChannelBuilder::build).toList(),
                String.join(",", options.endpoints()),
                options.group());
        try {
            return new EtcdStore(
                    endpoints,
                    new RequestTimeout(options.requestTimeout(), options.timeoutFollowsTtl()),
                    options.group());
        } catch (RuntimeException unreachable) {
            endpoints.close();
            throw unreachable;
        }
    }

    /**
     * Connects to the given endpoints with the default options, as in
     * {@code connect("http://10.0.0.1:2379,http://10.0.0.2:2379")}. The string may be any address that
     * {@link EtcdOptions#ofAddress} accepts. See {@link #connect(EtcdOptions)}.
     */
    public static EtcdStore connect(String endpoints) {
        return connect(EtcdOptions.ofAddress(endpoints));
    }

    /**
     * Opens a store on an existing channel, such as the in-process channel of a node in this JVM. Closing the store
     * shuts the channel down.
     */
    public static EtcdStore on(ManagedChannel channel) {
        return on(channel, 0);
    }

    /** Opens a store like {@link #on(ManagedChannel)}, in the given group of a cluster with several Raft groups. */
    public static EtcdStore on(ManagedChannel channel, int group) {
        ProtobufVersion.requireSupported();
        return new EtcdStore(
                new Endpoints(List.of(channel), List.of(channel), channel.authority(), group),
                new RequestTimeout(EtcdOptions.REQUEST_TIMEOUT_DEFAULT, true),
                group);
    }

    /**
     * Connects to the Raft group to which an election belongs. This method asks the cluster how many groups it has, and
     * chooses one with {@link #groupOf}. The group in the options is ignored.
     *
     * @throws StoreException in the same cases as {@link #connect(EtcdOptions)}
     */
    public static EtcdStore connectFor(String election, EtcdOptions options) {
        return connectFor(election, options, builder -> {});
    }

    /**
     * Connects like {@link #connectFor(String, EtcdOptions)}, with a customizer as in {@link #connect(EtcdOptions,
     * Consumer)}.
     */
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
     * Returns the Raft group to which an election belongs. The result is the unsigned CRC-32C (RFC 3720, appendix B.4)
     * of the name in UTF-8, modulo the number of groups. This function will never change, so clients in other languages
     * can compute it too.
     *
     * <p>Only the part of the name before its first slash counts. All elections under {@code orders/} are therefore in
     * the same group, and can share one lease.
     *
     * @param groups the number of groups in the cluster, at least 1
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

    /** Returns the number of Raft groups in the cluster, or 0 if the server is etcd, which has no groups. */
    public int groups() {
        return groups;
    }

    @Override
    public RequestTimeout requestTimeout() {
        return requestTimeout;
    }

    @Override
    public StoreGuarantees guarantees() {
        return guarantees;
    }

    @Override
    public CompletableFuture<Optional<Entry>> read(String key) {
        return reads.read(key);
    }

    @Override
    public CompletableFuture<List<Optional<Entry>>> readAll(List<String> keys) {
        return reads.readAll(keys);
    }

    @Override
    public CompletableFuture<List<Entry>> list(String prefix, int limit) {
        return reads.list(prefix, limit);
    }

    @Override
    public CompletableFuture<List<List<Entry>>> listAll(List<String> prefixes, int limit) {
        return reads.listAll(prefixes, limit);
    }

    @Override
    public CompletableFuture<CasResult> compareAndSet(String key, long expectedVersion, String value, long leaseId) {
        return writes.compareAndSet(key, expectedVersion, value, leaseId);
    }

    @Override
    public CompletableFuture<List<CasResult>> compareAndSetAll(List<ConditionalPut> changes, long leaseId) {
        return writes.compareAndSetAll(changes, leaseId);
    }

    @Override
    public CompletableFuture<Boolean> delete(String key, long creation) {
        return writes.delete(key, creation);
    }

    @Override
    public CompletableFuture<List<Boolean>> deleteAll(List<ConditionalDelete> removals) {
        return writes.deleteAll(removals);
    }

    @Override
    public CompletableFuture<LeaseGrant> grant(long ttlMillis) {
        guarantees.requireElectable(ttlMillis);
        return leases.grant(ttlMillis);
    }

    @Override
    public CompletableFuture<Optional<Long>> renew(long leaseId) {
        return leases.renew(leaseId);
    }

    @Override
    public LeaseBinding bindToConnection(LeaseGrant lease, long graceMillis, LeaseBinding.Listener listener) {
        return groups == 0
                ? LeaseStore.super.bindToConnection(lease, graceMillis, listener)
                : leases.bindToConnection(lease, graceMillis, listener);
    }

    @Override
    public CompletableFuture<Void> revoke(long leaseId) {
        return leases.revoke(leaseId);
    }

    @Override
    public Watch watch(String prefix, Runnable changed) {
        ByteString first = KeyValues.key(prefix);
        return watches.add(first, KeyValues.endOf(first), keys -> changed.run());
    }

    @Override
    public Watch watchKeys(String prefix, Consumer<Optional<String>> changed) {
        ByteString first = KeyValues.key(prefix);
        return watches.add(first, KeyValues.endOf(first), keys -> {
            if (keys.isEmpty()) {
                changed.accept(Optional.empty());
            }
            keys.forEach(key -> changed.accept(Optional.of(key)));
        });
    }

    /** Returns the object through which a {@link StoreGuard} sends its transactions. */
    KeyWrites writes() {
        return writes;
    }

    @Override
    public boolean isClosed() {
        return endpoints.isClosed();
    }

    @Override
    public void close() {
        leases.close();
        watches.close();
        endpoints.close();
    }
}
