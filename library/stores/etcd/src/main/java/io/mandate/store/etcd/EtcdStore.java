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
import io.mandate.election.store.RequestTimeout;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.StoreGuarantees;
import io.mandate.election.store.Watch;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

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
                new RequestTimeout(EtcdOptions.REQUEST_TIMEOUT_DEFAULT, true),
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

    /** For the transactions of a {@link StoreGuard}. */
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
