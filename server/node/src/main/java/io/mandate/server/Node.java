package io.mandate.server;

import io.mandate.election.internal.shared.SharedFuture;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Member;
import io.mandate.keyspace.api.Request;
import io.mandate.server.backup.Restore;
import io.mandate.server.backup.RestoreFinisher;
import io.mandate.server.backup.RevisionWatch;
import io.mandate.server.backup.ScheduledBackups;
import io.mandate.server.cluster.InitialCluster;
import io.mandate.server.comparison.Comparisons;
import io.mandate.server.etcd.EtcdApi;
import io.mandate.server.etcd.InProcessServer;
import io.mandate.server.etcd.call.EtcdApiOptions;
import io.mandate.server.files.DamagedFileException;
import io.mandate.server.http.port.ClientPort;
import io.mandate.server.http.port.GrpcNegotiation;
import io.mandate.server.lease.LeaseKeeper;
import io.mandate.server.loop.SharedEventLoop;
import io.mandate.server.memory.Allowance;
import io.mandate.server.memory.AnswerLimits;
import io.mandate.server.memory.HeapReturn;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.memory.Share;
import io.mandate.server.meter.Quoted;
import io.mandate.server.meter.Refusals;
import io.mandate.server.meter.TextMetrics;
import io.mandate.server.metrics.EtcdMetrics;
import io.mandate.server.metrics.JvmMetrics;
import io.mandate.server.metrics.ProcessMetrics;
import io.mandate.server.metrics.RepairHistory;
import io.mandate.server.migration.Migration;
import io.mandate.server.raft.NodeReport;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.group.RaftReplica;
import io.mandate.server.raft.host.RaftHost;
import io.mandate.server.tls.PortTls;
import io.mandate.server.watch.WatchHub;
import io.mandate.server.watch.WatchLimits;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Mandate node that runs in this JVM. It holds a replica of each Raft group, and serves the etcd API on its client
 * URLs. Several nodes can run in one JVM.
 *
 * <p>Call {@link #start} with options from {@link NodeOptions#builder}, wait for {@link #ready}, and call
 * {@link #close} when you are done. This class is thread-safe.
 *
 * @apiNote For applications.
 */
public final class Node implements AutoCloseable {
    /** A node that needs longer to catch up opens its client port all the same, so that its state can be seen. */
    private static final long CATCH_UP_SECONDS_MAX = 10;

    private static final Logger LOG = LoggerFactory.getLogger(Node.class);
    private static final long PUBLISH_RETRY_MILLIS = 200;

    /**
     * With at most this many cores, client connections share the node's loop, so a request needs no change of threads.
     * With more cores, parallel I/O gains more than the context switches cost.
     */
    private static final int SHARED_LOOP_PROCESSORS_MAX = 2;

    /**
     * The heap that is charged for an event that is queued for watchers. It is twice the size of the event's objects,
     * because events may take only half of {@link Share#LOG}.
     */
    private static final int QUEUED_EVENT_BYTES = 320;

    private final NodeOptions options;
    private final OpenParts parts;
    private final List<RaftReplica> replicas;
    private final ScheduledExecutorService scheduler;
    private final RestoreFinisher recoveries;
    private final InProcessServer inProcess;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    final CompletableFuture<String> failure = new CompletableFuture<>();
    private final CompletableFuture<String> removal = new CompletableFuture<>();
    private final SharedFuture<Void> readyShown = new SharedFuture<>(ready);
    private final SharedFuture<String> failureShown = new SharedFuture<>(failure);
    private final SharedFuture<String> removalShown = new SharedFuture<>(removal);

    /**
     * Opens the parts in the reverse of the order in which they are closed. If this throws, the caller closes
     * {@code parts}.
     *
     * @param damage the damage that the previous attempt to start has found, for the other members to repair; null at
     *     the first attempt
     */
    private Node(NodeOptions options, OpenParts parts, @Nullable DamagedFileException damage) throws IOException {
        this.options = options;
        this.parts = parts;
        TextMetrics metrics = new TextMetrics();
        Refusals refusals = new Refusals(metrics);
        NodeTls tls = new NodeTls(options, parts, metrics);
        List<ClientPort.Address> addresses = tls.openForClients();
        boolean isRestart = RaftHost.hasData(options.dataDirectory());
        RaftHost host = openHost(tls.openForPeers(), damage);
        parts.add(new RepairHistory(
                host.storedRepairs(), host::storeRepairs, host.repairs(), InstantSource.system(), metrics));
        this.replicas = host.replicas();
        List<EtcdApi.Group> groups = groups(replicas);
        this.scheduler =
                Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("node-housekeeping", true));
        parts.add(scheduler::shutdownNow);
        this.recoveries = new RestoreFinisher(
                host.replicas(),
                InstantSource.system(),
                millis -> task -> scheduler.schedule(task, millis, TimeUnit.MILLISECONDS));
        RevisionWatch.start(host.replicas(), scheduler, metrics);
        HeapReturn.start(() -> dataBytes(host.replicas()), scheduler);
        EtcdApi api = parts.add(new EtcdApi(
                groups,
                host.members(),
                host::reportOf,
                options.raft(),
                options.api(),
                options.autoCompaction().equals(AutoCompaction.WHEN_FULL),
                options.auth(),
                refusals,
                scheduler));
        parts.add(new JvmMetrics(metrics));
        ProcessMetrics.addTo(metrics);
        EtcdMetrics.addTo(metrics, host, groups, api);
        host.failure().thenAccept(failure::complete);
        host.removal().thenAccept(removal::complete);
        startWorkers(host, groups);
        if (options.backups() != null) {
            ScheduledBackups backups = parts.add(new ScheduledBackups(options.backups(), host.replicas(), metrics));
            ready.thenRun(() -> backups.start(scheduler));
        }
        Comparisons comparisons = parts.add(new Comparisons(host.replicas(), host::abandonData));
        comparisons.failure().thenAccept(failure::complete);
        ready.thenRun(comparisons::start);
        host.giveUp(options.givenUpMembers());
        ready.thenRun(host::caughtUp);
        host.start(options.initialClusterWait());
        CompletableFuture.allOf(host.replicas().stream().map(this::published).toArray(CompletableFuture<?>[]::new))
                .thenRun(api::tellIfFull)
                .thenRun(() -> ready.complete(null));
        if (isRestart) {
            awaitCatchUp(host);
        }
        ClientPort.Content content = new ClientPort.Content(
                api.services(),
                options.jsonGateway(),
                host.replicas(),
                metrics,
                api.messageBytesMax(),
                EtcdApiOptions.REPORTED_VERSION,
                version(),
                origins(options),
                refusals,
                api::answersWait,
                options.extensiveMetrics());
        parts.add(
                Runtime.getRuntime().availableProcessors() <= SHARED_LOOP_PROCESSORS_MAX
                        ? ClientPort.start(addresses, content, host.loop())
                        : ClientPort.start(addresses, content));
        this.inProcess = parts.add(InProcessServer.open(api.servicesInProcess()));
        parts.add(host::handOver);
        parts.add(scheduler::shutdownNow);
        host.replicas().forEach(replica -> AutoCompactor.start(options.autoCompaction(), replica, scheduler));
        // A failed node closes itself instead of waiting for its owner: a leader without its lease keeper would neither
        // renew nor expire leases, and watches without their hub would stay silent.
        failure.thenRun(() -> new DefaultThreadFactory("node-failed", true)
                .newThread(parts::close)
                .start());
    }

    /**
     * Keeps the client port closed while this node catches up with a leader. Clients would otherwise send it requests
     * that wait, although the other nodes can serve them. Without a leader the port opens at once, for the operator.
     */
    private void awaitCatchUp(RaftHost host) {
        CompletableFuture<?>[] leaders = host.otherMembers().stream()
                .map(member -> host.reportOf(member)
                        .thenCompose(report -> report.groups().stream().anyMatch(NodeReport.Group::leads)
                                ? ready
                                : CompletableFuture.completedFuture(null))
                        .exceptionally(unreachable -> null))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.anyOf(CompletableFuture.allOf(leaders), ready, failure, removal)
                .completeOnTimeout(null, CATCH_UP_SECONDS_MAX, TimeUnit.SECONDS)
                .join();
    }

    private List<EtcdApi.Group> groups(List<RaftReplica> replicas) {
        MemoryBudget memory = replicas.get(0).memory();
        WatchLimits given = options.watches();
        WatchLimits limits = new WatchLimits(
                given.watchersPerStreamMax(),
                given.watchersMax(),
                memory.count(Share.LOG, QUEUED_EVENT_BYTES, given.eventsQueuedMax()),
                Math.min(given.bytesQueuedMax(), memory.bytes(Share.LOG) / 2),
                given.progressInterval());
        Allowance watchers = memory.allowance(Share.WATCHERS);
        AnswerLimits answers =
                AnswerLimits.of(memory, replicas.size(), options.raft().requestBytesMax());
        return replicas.stream()
                .map(replica -> group(replica, limits.share(replicas.size()), answers, watchers))
                .toList();
    }

    private static EtcdApi.Group group(
            RaftReplica replica, WatchLimits limits, AnswerLimits answers, Allowance watchers) {
        WatchHub hub = new WatchHub(replica::keyspace, limits, answers.readBytesMax(), watchers, System::nanoTime);
        replica.addListener(hub);
        return new EtcdApi.Group(replica, hub, new LeaseKeeper(replica));
    }

    /**
     * Starts a node, and returns when the node is listening. After a restart beside a leader, it first catches up for
     * up to ten seconds. The node can serve requests once {@link #ready} has completed. If this method throws, it has
     * released all threads and ports, and the lock on the data directory.
     *
     * @throws io.mandate.server.raft.IdentityException if the data directory belongs to another node or cluster, or is
     *     in use
     * @throws DamagedFileException if a file is damaged and the other members have not repaired the node within 20
     *     seconds. For a file of the Raft log, the exception is a {@link io.mandate.server.log.DamagedLogException}
     * @throws IOException if an address or the disk cannot be used; the message says which
     * @throws IllegalStateException if the application's Netty is older than 4.2, or its grpc-java does not fit
     */
    public static Node start(NodeOptions options) throws IOException {
        NettyVersion.requireSupported();
        GrpcNegotiation.requireSupported();
        LOG.info(
                "starting name={} data-dir={} cluster={} groups={}",
                options.name(),
                options.dataDirectory(),
                options.initialCluster(),
                options.raft().groups());
        if (options.raft().writeBytesMax() < options.raft().requestBytesMax()) {
            LOG.warn(
                    "write-limit-lowered max-request-bytes={} write-bytes-max={} cause=\"the log holds no more\"",
                    options.raft().requestBytesMax(),
                    options.raft().writeBytesMax());
        }
        try {
            return open(options, null);
        } catch (DamagedFileException damage) {
            return repair(options, damage);
        }
    }

    /**
     * Opens the node again after damage was found, so that the other members repair it. This also applies with
     * {@code --force-new-cluster}: such a start finds damage only if the flag was ignored, because the previous start
     * had it too.
     */
    private static Node repair(NodeOptions options, DamagedFileException damage) throws IOException {
        try {
            return open(options, damage);
        } catch (DamagedFileException unrepaired) {
            if (!options.forceNewCluster()) {
                throw unrepaired;
            }
            throw unrepaired.withRemedy("No other member has repaired this node, and --force-new-cluster was ignored,"
                    + " because the last start had it too. Start the node once without the flag. If that fails too,"
                    + " start it with the flag again, which then takes what is readable and says what is lost");
        }
    }

    private static Node open(NodeOptions options, @Nullable DamagedFileException damage) throws IOException {
        OpenParts parts = new OpenParts();
        try {
            return new Node(options, parts, damage);
        } catch (UncheckedIOException failed) {
            parts.close();
            throw new IOException(failed.getMessage(), failed);
        } catch (IOException | RuntimeException | Error failed) {
            parts.close();
            throw failed;
        }
    }

    private RaftHost openHost(@Nullable PortTls tls, @Nullable DamagedFileException damage) throws IOException {
        InitialCluster cluster = options.cluster();
        Path directory = options.dataDirectory();
        ReplicaOptions running =
                cluster.running(options.listenPeerUrl(), directory, options.joinExisting(), options.raft(), tls);
        if (damage != null) {
            return parts.add(RaftHost.repaired(running, damage));
        }
        int groups = options.raft().groups();
        Migration.runIfNeeded(cluster.earlierPlaces(options.listenPeerUrl(), directory, groups));
        ReplicaOptions alone = cluster.alone().stopped(directory, groups);
        if (options.forceNewCluster()) {
            Restore.forceNewCluster(alone);
        } else {
            Restore.startsUnforced(alone);
        }
        return parts.add(new RaftHost(running));
    }

    private void startWorkers(RaftHost host, List<EtcdApi.Group> groups) {
        SharedEventLoop watchLoop = parts.add(SharedEventLoop.start("watch-hub"));
        SharedEventLoop leaseLoop = parts.add(SharedEventLoop.start("lease-keeper"));
        host.watch("watch-hub", watchLoop);
        host.watch("lease-keeper", leaseLoop);
        for (EtcdApi.Group group : groups) {
            Stream.of(group.hub().failure(), group.keeper().failure())
                    .forEach(part -> part.thenAccept(failure::complete));
            parts.add(group.hub()).start(watchLoop);
            parts.add(group.keeper()).start(leaseLoop);
        }
    }

    private static long dataBytes(List<RaftReplica> replicas) {
        return replicas.stream()
                .mapToLong(replica -> replica.keyspace().sizeBytes())
                .sum();
    }

    private static String version() {
        String version = Node.class.getPackage().getImplementationVersion();
        return version == null ? "unpackaged" : version;
    }

    /** Publishes this node's client URLs in a group; its success also proves that the node serves the group. */
    private CompletableFuture<Void> published(RaftReplica replica) {
        CompletableFuture<Void> published = new CompletableFuture<>();
        publish(replica, published);
        return published;
    }

    private void publish(RaftReplica replica, CompletableFuture<Void> published) {
        Member self = new Member(
                replica.status().memberId(),
                options.name(),
                List.of(options.cluster().ownUrl().toString()),
                options.advertiseClientUrls().stream().map(URI::toString).toList());
        replica.propose(Request.of(new Command.PublishMember(self)))
                .thenCompose(outcome -> recoveries.finish(replica.group()))
                .thenCompose(recovered -> replica.readBarrier())
                .whenComplete((outcome, failure) -> {
                    if (failure == null) {
                        published.complete(null);
                        return;
                    }
                    LOG.info("not-ready-yet group={} cause={}", replica.group(), Quoted.of(failure.getMessage()));
                    try {
                        scheduler.schedule(
                                () -> publish(replica, published), PUBLISH_RETRY_MILLIS, TimeUnit.MILLISECONDS);
                    } catch (RejectedExecutionException closed) {
                        LOG.debug("publish-stopped group={} cause=\"the node is closed\"", replica.group());
                    }
                });
    }

    /**
     * Returns a future that completes when every Raft group has a leader and this node can serve requests for all
     * groups.
     */
    public CompletableFuture<Void> ready() {
        return readyShown.view();
    }

    /**
     * Returns a future that completes with the reason if the node fails. A failed node closes itself, and
     * {@link #close} waits until that has finished.
     */
    public CompletableFuture<String> failure() {
        return failureShown.view();
    }

    /**
     * Returns a future that completes with the reason if the node is removed from the cluster. The caller must then
     * close the node.
     */
    public CompletableFuture<String> removal() {
        return removalShown.view();
    }

    List<RaftReplica> replicas() {
        return replicas;
    }

    /** Returns the server through which clients in this JVM can call the node without a socket. */
    public InProcessServer inProcess() {
        return inProcess;
    }

    /**
     * Stops the node gracefully, within 5 seconds. The node first hands over its Raft leadership, then answers the
     * calls in progress, and then closes its ports. Calling this method again has no effect.
     */
    @Override
    public void close() {
        LOG.info("stopping name={}", options.name());
        parts.close();
        LOG.info("stopped name={}", options.name());
    }

    /** The node's own console is also reached by the host names that the node advertises. */
    private static Set<String> origins(NodeOptions options) {
        Set<String> origins = new HashSet<>(options.corsOrigins());
        options.advertiseClientUrls().forEach(url -> origins.add(url.getScheme() + "://" + url.getRawAuthority()));
        return origins;
    }
}
