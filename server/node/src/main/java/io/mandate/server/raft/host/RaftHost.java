package io.mandate.server.raft.host;

import io.mandate.raft.Configuration;
import io.mandate.server.files.DamagedFileException;
import io.mandate.server.files.DurableProperties;
import io.mandate.server.log.LogDisk;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.log.SegmentLogOptions;
import io.mandate.server.loop.Stalls;
import io.mandate.server.loop.Watched;
import io.mandate.server.loop.WatchedExecutor;
import io.mandate.server.loop.WorkerPools;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.meter.Histogram;
import io.mandate.server.meter.Quoted;
import io.mandate.server.meter.Repairs;
import io.mandate.server.meter.TransportMeters;
import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.MembershipService;
import io.mandate.server.raft.NodeReport;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.codec.PeerMessages;
import io.mandate.server.raft.group.RaftGroup;
import io.mandate.server.raft.group.RaftReplica;
import io.mandate.server.raft.identity.DiskRepair;
import io.mandate.server.raft.identity.Identity;
import io.mandate.server.raft.identity.JoinHandshake;
import io.mandate.server.raft.identity.StartChecks;
import io.mandate.server.raft.identity.UntrustedDisk;
import io.mandate.server.raft.loop.LoopWatchdog;
import io.mandate.server.raft.loop.NettyLoop;
import io.mandate.server.raft.loop.RelievedEventLoop;
import io.mandate.server.raft.membership.PeerDirectory;
import io.mandate.server.raft.transport.PeerListener;
import io.mandate.server.raft.transport.PeerTransport;
import io.mandate.server.raft.transport.PeerVersions;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens, owns and closes the resources that the Raft groups of one node share: the data directory, the peer
 * connections, the log, and the event loop on which {@link RaftDriver} runs the groups. The rest of the server uses
 * each group through its {@link RaftReplica}. Every member has every group. Thread-safe.
 *
 * <p>Closing a file blocks while I/O on it hangs. So a node that stops closes its log on another thread, and its
 * directory stays locked until the last write has returned or the process has ended.
 */
public final class RaftHost implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftHost.class);

    private static final String REPAIRS = "repairs";

    private static final long HAND_OVER_MILLIS_MAX = 1_500;

    /**
     * How long a stop waits for the requests that were held during the transfer of leadership. The next leader needs a
     * few fsyncs for them.
     */
    private static final long DRAIN_MILLIS_MAX = 1_000;

    /** How long a stop waits for the loop, which may be stuck. */
    private static final long LOOP_MILLIS_MAX = 1_000;

    /** How long a stop waits for the last write of the log or of a snapshot. */
    private static final long DISK_MILLIS_MAX = 2_000;

    private static final ThreadFactory CLOSERS = new DefaultThreadFactory("closing", true);

    private static final int REPORTS_WAITING_MAX = 1_000;
    private static final long REPORT_MILLIS_MAX = 1_000;

    private final ReplicaOptions options;

    /** The options as the operator has given them, which may name other members than the disk has. */
    private final ReplicaOptions flags;

    private final Identity identity;
    private final RestoredMembers restoredMembers;
    private final PeerAdmission admission;
    private final RelievedEventLoop loop;
    private final LoopWatchdog watchdog;
    private final PeerTransport transport;
    private final Histogram logFsyncs = SegmentLog.fsyncDurations();
    private final ThreadPoolExecutor background;

    /** Writes the log while its disk is slow. */
    private final ThreadPoolExecutor logWriter;

    private final ThreadPoolExecutor reporter = WorkerPools.bounded("reports", 1, REPORTS_WAITING_MAX);
    private final RaftDriver driver;
    private @Nullable SegmentLog log;
    private @Nullable HighWaterMarks marks;
    private UnaryOperator<LogDisk> aroundDisk = UnaryOperator.identity();
    private int segmentBytes = SegmentLogOptions.SEGMENT_BYTES;
    private Set<Long> givenUp = Set.of();
    private boolean started;
    private boolean stopped;
    private long handOverNanosLeft = TimeUnit.MILLISECONDS.toNanos(HAND_OVER_MILLIS_MAX);

    /**
     * Opens the data directory; {@link #start} joins the cluster, {@link #stop} releases everything, started or not. A
     * node with an empty directory that joins a running cluster gets its id from there first; that can take a minute.
     *
     * @throws IdentityException if the data directory has another number of groups or is in use, or if the running
     *     cluster has no place for the node
     */
    public RaftHost(ReplicaOptions options) {
        this(options, PeerVersions.SUPPORTED);
    }

    /** Opens a host whose hello names the given versions of the peer protocol, to imitate another release in tests. */
    RaftHost(ReplicaOptions given, PeerVersions versions) {
        this(given, Identity.open(given), versions, MemoryBudget.ofThisJvm());
    }

    /** Opens a host with the given memory budget, to imitate another heap size in tests. */
    RaftHost(ReplicaOptions given, MemoryBudget memory) {
        this(given, Identity.open(given), PeerVersions.SUPPORTED, memory);
    }

    /**
     * Returns the name and cluster token of the node that a data directory belongs to; empty if they cannot be read.
     */
    public static Optional<String> ownerOf(Path directory) {
        return Identity.ownerOf(directory);
    }

    /** Whether a directory holds a node's data, even if its files are damaged. */
    public static boolean hasData(Path directory) {
        return Identity.hasData(directory);
    }

    /**
     * Opens a host whose last start has found damage. The cluster gives it a new id, and then the damaged files are set
     * aside; that can take 20 seconds.
     *
     * @throws DamagedFileException if the cluster has not agreed; the files are unchanged then
     */
    public static RaftHost repaired(ReplicaOptions options, DamagedFileException damage) {
        RaftHost host = new RaftHost(
                options, Identity.repair(options, damage), PeerVersions.SUPPORTED, MemoryBudget.ofThisJvm());
        host.repairs().add(Repairs.Kind.DAMAGED_DISK);
        return host;
    }

    private RaftHost(ReplicaOptions given, Identity identity, PeerVersions versions, MemoryBudget memory) {
        this.flags = given;
        this.identity = identity;
        this.options = identity.options();
        this.loop = new RelievedEventLoop();
        this.restoredMembers = new RestoredMembers(identity);
        this.admission = new PeerAdmission(identity, restoredMembers, given);
        this.transport = new PeerTransport(
                identity.hello(versions, given.peerUrl(given.ownAddress())),
                options.others(),
                admission,
                options.security(),
                loop);
        this.background = occasionalThread("snapshots");
        this.logWriter = occasionalThread("log-writer");
        WatchedExecutor watchedBackground = new WatchedExecutor(background);
        this.driver = RaftDriver.create(
                options,
                new NettyLoop(loop),
                transport,
                watchedBackground,
                logWriter,
                RandomGenerator.of("L64X128MixRandom"),
                memory);
        if (identity.replacesLostDisk()) {
            driver.repairs().add(Repairs.Kind.EMPTY_DISK);
        }
        admission.consult(driver.peers());
        driver.peers().runsAt(given.peerUrl(given.ownAddress()));
        driver.watch("snapshots", StallDetector.Duty.BACKGROUND, watchedBackground);
        driver.watch("peer-events", StallDetector.Duty.PEERS, transport.events());
        this.watchdog =
                new LoopWatchdog(loop, driver.stalls(), options.settings().electionTimeoutMillis());
    }

    /** Creates a single-threaded executor whose thread ends after 10 idle seconds. */
    private static ThreadPoolExecutor occasionalThread(String name) {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                1, 1, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new DefaultThreadFactory(name, true));
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /** The node's replicas, indexed by the groups' numbers. */
    public List<RaftReplica> replicas() {
        return driver.replicas();
    }

    /** The loop of this node, which others may share as long as they never block. It ends with {@link #stop}. */
    public EventLoopGroup loop() {
        return loop;
    }

    /**
     * Watches a thread that serves clients in short tasks. If it stalls, the node leaves leadership and clients to
     * healthier members.
     */
    public void watch(String thread, Watched watched) {
        driver.watch(thread, StallDetector.Duty.CLIENTS, watched);
    }

    /** How often this node has found damage in its files while it ran. */
    public long damageFound() {
        return driver.scrub().damageFound();
    }

    /** What this node has repaired by itself since it was opened. */
    public Repairs repairs() {
        return driver.repairs();
    }

    /** Reads the stored history of repairs. It is purely informational, so a damaged file counts as empty. */
    public Map<String, String> storedRepairs() {
        return DurableProperties.readIfWhole(options.dataDirectory().resolve(REPAIRS));
    }

    /** Replaces the history of repairs. It waits for an fsync. */
    public void storeRepairs(Map<String, String> history) {
        DurableProperties.write(options.dataDirectory().resolve(REPAIRS), history);
    }

    /** How often this node has checked all its files. */
    public long scrubPasses() {
        return driver.scrub().passes();
    }

    /** Checks all files of the started node at once, and returns how often damage was found since the start. */
    synchronized CompletableFuture<Long> scrubNow() {
        return driver.scrub().checkNow(Objects.requireNonNull(log));
    }

    /** The threads of the node that make no progress. */
    public Stalls stalls() {
        return driver.stalls();
    }

    /** Completes with the reason if a group, or the log, fails; the node is then unusable. */
    public CompletableFuture<String> failure() {
        return driver.failure();
    }

    /** Completes with the reason if the cluster has removed this node, which must then be stopped. */
    public CompletableFuture<String> removal() {
        return driver.removal();
    }

    /**
     * Records durably that this node's data are wrong, so that its next start has them replaced by the cluster's. It
     * waits for an fsync, and does not stop the node.
     */
    public void distrustDisk(String reason) {
        UntrustedDisk.mark(options.dataDirectory(), reason);
    }

    /** As {@link #distrustDisk}, and then the node fails, so that it serves nobody. */
    public void abandonData(String reason) {
        try {
            distrustDisk(reason);
        } finally {
            driver.fail(reason);
        }
    }

    /**
     * Called when the node has everything that is committed in every group. The files that earlier repairs set aside
     * then cannot be the last copy of a write, so the older ones are deleted. The identity also records that the
     * cluster has accepted the node under its present name and address.
     */
    public void caughtUp() {
        background.execute(() -> DiskRepair.deleteOldCopies(options.dataDirectory()));
        background.execute(() -> {
            try {
                identity.served();
            } catch (IOException | UncheckedIOException failed) {
                LOG.warn("identity-not-stored cause={}", Quoted.of(failed.getMessage()));
            }
        });
    }

    /** The members of the cluster, and their changes. */
    public MembershipService members() {
        return driver.members();
    }

    /** The other members, as the log has them. */
    public List<Long> otherMembers() {
        return driver.latestMembers().list().stream()
                .map(ClusterMember::id)
                .filter(id -> id != options.memberId())
                .toList();
    }

    /** Requests the status report of a member, which may be this node. The future fails after a second. */
    public CompletableFuture<NodeReport> reportOf(long member) {
        return member == options.memberId()
                ? ownReport()
                : transport
                        .call(member, 0, PeerMessages.REPORT, new byte[0], REPORT_MILLIS_MAX)
                        .thenApply(NodeReport::decode);
    }

    private CompletableFuture<NodeReport> ownReport() {
        return CompletableFuture.completedFuture(logDirectory())
                .thenApplyAsync(directory -> NodeReport.of(directory, replicas()), reporter)
                .orTimeout(REPORT_MILLIS_MAX, TimeUnit.MILLISECONDS);
    }

    private Path logDirectory() {
        return options.dataDirectory().resolve("log");
    }

    /** The durations of fsyncs of the log, in seconds. */
    public Histogram logFsyncs() {
        return logFsyncs;
    }

    public TransportMeters transportMeters() {
        return transport.meters();
    }

    /**
     * Gives up the disks of other members, before the start: no election waits for them, and they cannot connect.
     *
     * @throws IdentityException if this node is one of them
     */
    public void giveUp(Set<Long> members) {
        StartChecks.requireNotGivenUp(options, members);
        givenUp = Set.copyOf(members);
        admission.giveUp(members);
        driver.giveUp(members, InstantSource.system());
    }

    /** As {@link #start(Duration)}, without waiting for initial members. */
    public void start() {
        start(Duration.ZERO);
    }

    /**
     * Joins the cluster with all groups, once. If this throws, the host has stopped.
     *
     * @param initialClusterWait how long a new cluster goes without leaders while one of its initial members does not
     *     run
     * @throws IdentityException if the other members know this one with another disk, or have another number of groups,
     *     or if the data directory belongs to another node or cluster
     * @throws UncheckedIOException if an address or the disk cannot be used
     */
    public synchronized void start(Duration initialClusterWait) {
        if (started || stopped) {
            throw new IllegalStateException(
                    "a host can be started once: open another one on " + options.dataDirectory());
        }
        started = true;
        try {
            join(initialClusterWait);
        } catch (RuntimeException | Error failed) {
            stop();
            throw failed;
        }
    }

    /** Starts the host with injected disk faults and another size of log segments, for tests. */
    synchronized void start(UnaryOperator<LogDisk> faults, int bytesOfSegments, Duration initialClusterWait) {
        aroundDisk = faults;
        segmentBytes = bytesOfSegments;
        start(initialClusterWait);
    }

    private void join(Duration initialClusterWait) {
        StartChecks checks = new StartChecks(flags, identity, transport);
        SurvivorWatch survivors = new SurvivorWatch(identity, driver, background);
        transport.addListener(restoredMembers);
        transport.addListener(survivors);
        checks.connectAndRequireAccepted();
        identity.beginInitializing();
        SegmentLog opened = openLog();
        log = opened;
        if (opened.hadTornWrite()) {
            repairs().add(Repairs.Kind.TORN_WRITE);
        }
        identity.initialize();
        Configuration initial = identity.isBootstrapped() ? Members.initialConfiguration(options) : Configuration.EMPTY;
        driver.scrub().include(identity.files());
        HighWaterMarks stored = new HighWaterMarks(options.dataDirectory());
        marks = stored;
        replicas().forEach(replica -> stored.follow(replica, background));
        driver.start(opened, initial, initialClusterWait);
        Members latest = driver.latestMembers();
        checks.requireOwnDirectory(latest);
        checks.refusalAsCopy().thenAccept(driver::fail);
        watchdog.start();
        restoredMembers.start(replicas(), transport);
        survivors.start();
        transport.handle(0, PeerMessages.REPORT, request -> ownReport().thenApply(NodeReport::encode));
        passPeerEventsToDriver();
        checks.requireOneStore(latest);
        StartChecks.warnOfGivenUp(givenUp, latest);
    }

    private void passPeerEventsToDriver() {
        transport.addListener(new PeerListener() {
            @Override
            public void connected(long member) {
                driver.execute(() -> driver.connected(member));
            }

            @Override
            public void portClosed(long member) {
                driver.execute(() -> driver.died(member));
            }

            @Override
            public void removed(String reason) {
                if (reason.endsWith(JoinHandshake.REPLACED)) {
                    driver.fail(reason + ". Start this node again: it then joins under a new id");
                } else {
                    removal().complete(reason);
                }
            }
        });
        driver.execute(() -> {
            transport.receive(driver::receive);
            options.others().keySet().stream().filter(transport::isConnected).forEach(driver::connected);
        });
    }

    /**
     * Opens the log. It is created only if the data directory is fresh, because a log that goes missing later has lost
     * acknowledged entries.
     */
    private SegmentLog openLog() {
        return SegmentLog.open(
                logDirectory(),
                SegmentLogOptions.forGroups(options.settings().groups(), identity.isFresh())
                        .withSegmentBytes(segmentBytes),
                logFsyncs,
                aroundDisk);
    }

    // Stopping.

    /**
     * Transfers the leadership of every group that this node leads, all at once; returns when other nodes lead, or the
     * transfer has failed. All calls together wait for 1.5 seconds at most.
     */
    public synchronized void handOver() {
        if (runningLogIsOpen() && handOverNanosLeft > 0) {
            long beganNanos = System.nanoTime();
            driver.handOver()
                    .completeOnTimeout(null, handOverNanosLeft, TimeUnit.NANOSECONDS)
                    .join();
            handOverNanosLeft -= System.nanoTime() - beganNanos;
        }
    }

    private synchronized boolean runningLogIsOpen() {
        return log != null && !driver.failure().isDone();
    }

    /** Transfers leadership, completes or fails pending requests, and stops. Returns within 5 seconds. Idempotent. */
    public synchronized void stop() {
        if (stopped) {
            return;
        }
        stopped = true;
        handOver();
        if (runningLogIsOpen()) {
            driver.drain()
                    .completeOnTimeout(null, DRAIN_MILLIS_MAX, TimeUnit.MILLISECONDS)
                    .join();
        }
        driver.stop()
                .completeOnTimeout(null, LOOP_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .join();
        transport.close();
        reporter.shutdownNow();
        background.shutdown();
        logWriter.shutdown();
        releaseDisk();
        watchdog.close();
        LOG.info("replica-stopped member={}", Long.toHexString(options.memberId()));
    }

    /**
     * Closes the log and unlocks the data directory. This runs on another thread and is awaited only briefly, because
     * closing a file blocks while I/O on it hangs. The directory stays locked until the last write has returned, or
     * that write could overwrite the data of the next node that opens it.
     */
    private void releaseDisk() {
        SegmentLog opened = log;
        HighWaterMarks stored = marks;
        Runnable release = () -> {
            awaitLastTask(logWriter);
            awaitLastTask(background);
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
            if (opened != null) {
                opened.close();
            }
            if (stored != null) {
                stored.close();
            }
            identity.close();
        };
        boolean released = CompletableFuture.runAsync(
                        release, task -> CLOSERS.newThread(task).start())
                .thenApply(done -> true)
                .completeOnTimeout(false, DISK_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .join();
        if (!released) {
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            LOG.warn("log-write-abandoned cause=\"the disk does not respond\"");
        }
    }

    private static void awaitLastTask(ThreadPoolExecutor writer) {
        try {
            writer.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException("interrupted before the last write to the data directory", interrupted);
        }
    }

    @Override
    public void close() {
        stop();
    }

    /** Returns the state that the started node's log keeps for a group; see {@code EntryCodec.writeNote}. */
    synchronized byte[] note(int group) {
        return Objects.requireNonNull(log).note(group);
    }

    /** The thread that writes snapshots, and the small files beside them. */
    Executor background() {
        return background;
    }

    PeerDirectory peers() {
        return driver.peers();
    }

    RaftGroup group(int number) {
        return driver.group(number);
    }
}
