package io.mandate.server.etcd;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.services.HealthStatusManager;
import io.mandate.keyspace.api.RequestRules;
import io.mandate.server.auth.AuditLog;
import io.mandate.server.auth.AuthOptions;
import io.mandate.server.auth.Passwords;
import io.mandate.server.auth.Tokens;
import io.mandate.server.etcd.auth.AuditInterceptor;
import io.mandate.server.etcd.auth.AuthService;
import io.mandate.server.etcd.auth.Logins;
import io.mandate.server.etcd.call.AccessControl;
import io.mandate.server.etcd.call.AnswerRoom;
import io.mandate.server.etcd.call.ElectionWait;
import io.mandate.server.etcd.call.EtcdApiOptions;
import io.mandate.server.etcd.call.Headers;
import io.mandate.server.etcd.call.LongAnswers;
import io.mandate.server.etcd.call.OldHistory;
import io.mandate.server.etcd.call.Quota;
import io.mandate.server.etcd.call.RequestMetadata;
import io.mandate.server.etcd.call.RequireLeaderStreams;
import io.mandate.server.etcd.call.Writes;
import io.mandate.server.etcd.console.Consoles;
import io.mandate.server.etcd.kv.KvService;
import io.mandate.server.etcd.kv.PhysicalCompaction;
import io.mandate.server.etcd.kv.RequestTranslation;
import io.mandate.server.etcd.lease.LeaseService;
import io.mandate.server.etcd.maintenance.ClusterService;
import io.mandate.server.etcd.maintenance.MaintenanceService;
import io.mandate.server.etcd.recipes.ElectionService;
import io.mandate.server.etcd.recipes.LockService;
import io.mandate.server.etcd.watch.WatchService;
import io.mandate.server.lease.LeaseKeeper;
import io.mandate.server.loop.WorkerPools;
import io.mandate.server.memory.Allowance;
import io.mandate.server.memory.AnswerLimits;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.memory.Share;
import io.mandate.server.meter.OperationCount;
import io.mandate.server.meter.Refusals;
import io.mandate.server.raft.MembershipService;
import io.mandate.server.raft.NodeReport;
import io.mandate.server.raft.RaftSettings;
import io.mandate.server.raft.Replica;
import io.mandate.server.watch.WatchHub;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The etcd v3 API: the gRPC services of all groups of a node, ready to be served on a port. Methods that are not
 * implemented return UNIMPLEMENTED. Thread-safe.
 */
public final class EtcdApi implements AutoCloseable {
    private static final int LARGE_READ_THREADS = MemoryBudget.ANSWERS_AT_ONCE;

    /** The most large reads that may wait for a thread; more are refused. Each holds only its request meanwhile. */
    private static final int LARGE_READS_WAITING_MAX = 10_000;

    /**
     * As in etcd, a gRPC message may exceed the limit for requests by this much, so that a request that is slightly too
     * large gets etcd's error instead of gRPC's.
     */
    static final int MESSAGE_BYTES_SLACK = 512 << 10;

    /**
     * How long a long answer may wait for memory. It waits until clients have read other long answers, which can take
     * much longer than the timeout of a request.
     */
    private static final long LONG_ANSWER_WAIT_MILLIS = 60_000;

    /** The most logins, and the most unverified JWTs, that may wait for a thread. That is some seconds of work. */
    private static final int LOGINS_WAITING_MAX = 1_000;

    private final long groupQuotaBytes;
    private final int messageBytesMax;
    private final AnswerRoom answers;
    private final AnswerRoom references;
    private final Refusals refusals;
    private final ThreadPoolExecutor largeReads =
            WorkerPools.bounded("large-reads", LARGE_READ_THREADS, LARGE_READS_WAITING_MAX);
    private final ThreadPoolExecutor snapshotFiles =
            WorkerPools.bounded("snapshot-streams", LARGE_READ_THREADS, LARGE_READS_WAITING_MAX);
    private final ThreadPoolExecutor hashing =
            WorkerPools.bounded("passwords", WorkerPools.HALF_OF_PROCESSORS, LOGINS_WAITING_MAX);
    private final ThreadPoolExecutor signatures = WorkerPools.bounded("signatures", 1, LOGINS_WAITING_MAX);
    private final List<Replica> replicas;
    private final List<ElectionWait> electionWaits;
    private final List<Quota> quotas;
    private final Allowance renewals;
    private final AccessControl access;
    private final Logins logins;
    private final Consoles consoles;
    private final @Nullable AuditLog audit;
    private final List<ServerServiceDefinition> services;
    private final List<OperationCount> reads;

    /** The components that serve one group. */
    public record Group(Replica replica, WatchHub hub, LeaseKeeper keeper) {}

    /**
     * Creates the services.
     *
     * @param groups the groups, indexed by their numbers
     * @param members the members of the cluster
     * @param raft the settings of the groups
     * @param dropsHistory whether a full group drops its oldest history before it refuses a write
     * @param scheduler for short periodic tasks
     * @throws IOException if the keys of tokens or the audit log cannot be used
     */
    public EtcdApi(
            List<Group> groups,
            MembershipService members,
            NodeReport.Source reports,
            RaftSettings raft,
            EtcdApiOptions options,
            boolean dropsHistory,
            AuthOptions auth,
            Refusals refusals,
            ScheduledExecutorService scheduler)
            throws IOException {
        MemoryBudget memory = groups.get(0).replica.memory();
        this.groupQuotaBytes = memory.quotaBytes(options.quotaBytes()) / groups.size();
        this.messageBytesMax = raft.requestBytesMax() + MESSAGE_BYTES_SLACK;
        this.replicas = groups.stream().map(Group::replica).toList();
        this.renewals = memory.allowance(Share.RENEWALS);
        Replica groupZero = replicas.get(0);
        this.answers = new AnswerRoom(
                AnswerLimits.of(memory, groups.size(), raft.requestBytesMax()),
                memory.allowance(Share.UNSENT),
                scheduler,
                raft.requestTimeoutMillis());
        this.references =
                new AnswerRoom(answers.limits(), memory.allowanceOfLongAnswers(), scheduler, LONG_ANSWER_WAIT_MILLIS);
        this.refusals = refusals;
        this.quotas = replicas.stream()
                .map(replica -> new Quota(
                        replica,
                        groupQuotaBytes,
                        groups.size(),
                        answers.limits(),
                        dropsHistory ? new OldHistory(replica, scheduler) : null))
                .toList();
        Tokens tokens = tokens(auth, groupZero);
        this.access = new AccessControl(groupZero, tokens, auth.certificateUsers(), signatures, scheduler);
        this.logins = new Logins(groupZero, tokens, new Passwords(auth.bcryptCost()), hashing, refusals);
        this.audit = auth.auditLog() == null ? null : new AuditLog(auth.auditLog());
        this.consoles = new Consoles(replicas, members, reports, access, tokens);
        groupZero.addListener(tokens);
        groupZero.addListener(access);
        List<RequireLeaderStreams> requireLeaderStreams = groups.stream()
                .map(group -> new RequireLeaderStreams(group.replica))
                .toList();
        List<ElectionWait> waits = groups.stream()
                .map(group -> new ElectionWait(group.replica, scheduler, groups.size()))
                .toList();
        this.electionWaits = waits;
        scheduler.scheduleWithFixedDelay(
                () -> {
                    waits.forEach(ElectionWait::check);
                    requireLeaderStreams.forEach(RequireLeaderStreams::check);
                },
                raft.electionTimeoutMillis(),
                raft.electionTimeoutMillis(),
                TimeUnit.MILLISECONDS);
        this.reads = groups.stream().map(group -> new OperationCount()).toList();
        this.services = GroupDispatch.merge(IntStream.range(0, groups.size())
                .mapToObj(number -> services(
                        groups.get(number), number, members, requireLeaderStreams.get(number), options, scheduler))
                .toList());
    }

    private static Tokens tokens(AuthOptions auth, Replica groupZero) throws IOException {
        try {
            return new Tokens(auth, groupZero, InstantSource.system());
        } catch (IllegalArgumentException unusable) {
            throw new IOException("--auth-token: " + unusable.getMessage(), unusable);
        }
    }

    private List<ServerServiceDefinition> services(
            Group group,
            int number,
            MembershipService members,
            RequireLeaderStreams requireLeaderStreams,
            EtcdApiOptions options,
            ScheduledExecutorService scheduler) {
        List<ServerInterceptor> innermostFirst = new ArrayList<>(
                List.of(new RequestMetadata(group.replica, replicas.size()), electionWaits.get(number)));
        if (audit != null) {
            innermostFirst.add(new AuditInterceptor(audit, access, number));
        }
        Replica replica = group.replica;
        WatchHub hub = group.hub;
        Headers headers = new Headers(replica);
        replica.addListener(quotas.get(number));
        Writes writes = new Writes(replica, quotas.get(number));
        LongAnswers longAnswers = new LongAnswers(replica, references, largeReads);
        return Stream.<BindableService>of(
                        new KvService(
                                replica,
                                access,
                                headers,
                                new RequestTranslation(new RequestRules(options.transactionOperationsMax())),
                                writes,
                                answers,
                                longAnswers,
                                largeReads,
                                new PhysicalCompaction(replica, scheduler),
                                reads.get(number)),
                        new WatchService(
                                hub,
                                replica,
                                access,
                                headers,
                                requireLeaderStreams,
                                messageBytesMax,
                                longAnswers,
                                refusals),
                        new LeaseService(
                                replica,
                                group.keeper,
                                access,
                                headers,
                                writes,
                                requireLeaderStreams,
                                answers,
                                longAnswers,
                                renewals),
                        new ClusterService(replicas.get(0), members, access, headers),
                        new MaintenanceService(
                                replica,
                                replicas,
                                members,
                                access,
                                headers,
                                largeReads,
                                snapshotFiles,
                                groupQuotaBytes),
                        new AuthService(replicas, new Writes(replicas.get(0), quotas.get(0)), access, logins, headers),
                        new ElectionService(replica, hub, access, headers, writes, requireLeaderStreams),
                        new LockService(replica, hub, access, headers, writes, requireLeaderStreams),
                        consoles.service(replica, group.keeper, writes),
                        new HealthStatusManager().getHealthService())
                .map(service -> ServerInterceptors.intercept(service, innermostFirst))
                .toList();
    }

    /** The services for the client port, each of which dispatches calls to the groups. */
    public List<ServerServiceDefinition> services() {
        return services;
    }

    /** The services for callers in this JVM, who get every answer whole. */
    public List<ServerServiceDefinition> servicesInProcess() {
        WholeAnswers whole = new WholeAnswers(replicas.get(0).memory(), refusals);
        return services.stream()
                .map(service -> ServerInterceptors.intercept(service, whole))
                .toList();
    }

    /** The largest gRPC message accepted, and the largest fragment of a watch response. */
    public int messageBytesMax() {
        return messageBytesMax;
    }

    /** Whether calls wait for the memory of answers that other clients have not read. */
    public boolean answersWait() {
        return answers.hasWaiting() || references.hasWaiting();
    }

    /** Logs each group whose data leave no room for a write. */
    public void tellIfFull() {
        IntStream.range(0, quotas.size()).forEach(group -> quotas.get(group).tellIfExceeded(group));
    }

    /** Each group's share of the space quota. */
    public long groupQuotaBytes() {
        return groupQuotaBytes;
    }

    /** The component that keeps a group's data within its share of the space quota and of the heap. */
    public Quota quota(int group) {
        return quotas.get(group);
    }

    /** The number of reads of a group, other than those in transactions that may write. */
    public OperationCount reads(int group) {
        return reads.get(group);
    }

    /** The number of lines that the audit log has lost. */
    public long auditLinesDropped() {
        return audit == null ? 0 : audit.dropped();
    }

    @Override
    public void close() {
        Stream.of(largeReads, hashing, signatures).forEach(ThreadPoolExecutor::shutdownNow);
        snapshotFiles.shutdown(); // an interrupt would close the thread's file, and so wait for a call that hangs
        consoles.close();
        if (audit != null) {
            audit.close();
        }
    }
}
