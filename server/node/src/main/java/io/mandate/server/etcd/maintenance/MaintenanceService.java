package io.mandate.server.etcd.maintenance;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.mandate.etcdapi.AlarmMember;
import io.mandate.etcdapi.AlarmRequest;
import io.mandate.etcdapi.AlarmResponse;
import io.mandate.etcdapi.AlarmType;
import io.mandate.etcdapi.DefragmentRequest;
import io.mandate.etcdapi.DefragmentResponse;
import io.mandate.etcdapi.DowngradeInfo;
import io.mandate.etcdapi.HashKVRequest;
import io.mandate.etcdapi.HashKVResponse;
import io.mandate.etcdapi.HashRequest;
import io.mandate.etcdapi.HashResponse;
import io.mandate.etcdapi.MaintenanceGrpc;
import io.mandate.etcdapi.MoveLeaderRequest;
import io.mandate.etcdapi.MoveLeaderResponse;
import io.mandate.etcdapi.SnapshotRequest;
import io.mandate.etcdapi.SnapshotResponse;
import io.mandate.etcdapi.StatusRequest;
import io.mandate.etcdapi.StatusResponse;
import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Alarm;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.HashKv;
import io.mandate.keyspace.api.Request;
import io.mandate.server.backup.Backup;
import io.mandate.server.etcd.call.AccessControl;
import io.mandate.server.etcd.call.Caller;
import io.mandate.server.etcd.call.EtcdApiOptions;
import io.mandate.server.etcd.call.EtcdErrors;
import io.mandate.server.etcd.call.Headers;
import io.mandate.server.etcd.call.Requirement;
import io.mandate.server.etcd.call.UnaryResponses;
import io.mandate.server.raft.MembershipService;
import io.mandate.server.raft.Replica;
import io.mandate.server.raft.ReplicaStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The Maintenance service: the status of a node, alarms, hashes, hand-over of leadership, snapshots. */
public final class MaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {
    /** The approximate size of a store without keys; clients expect a size above 0 (etcd's smallest is 20 KiB). */
    private static final long EMPTY_STORE_BYTES = 4 << 10;

    /** The reported version of a member's files. As in etcd, it is the server's version with the patch number 0. */
    private static final String STORAGE_VERSION = EtcdApiOptions.REPORTED_VERSION.replaceFirst("\\d+$", "0");

    private final Replica replica;
    private final List<Replica> groups;
    private final MembershipService members;
    private final AccessControl access;
    private final Headers headers;
    private final Executor largeReads;
    private final Executor snapshotFiles;
    private final long quotaBytes;

    /**
     * Creates the service.
     *
     * @param groups the replicas of all groups, which a snapshot contains
     * @param largeReads the executor for hashes
     * @param snapshotFiles the executor for the temporary files of snapshots, which may hang
     * @param quotaBytes the group's share of the space quota
     */
    public MaintenanceService(
            Replica replica,
            List<Replica> groups,
            MembershipService members,
            AccessControl access,
            Headers headers,
            Executor largeReads,
            Executor snapshotFiles,
            long quotaBytes) {
        this.replica = replica;
        this.groups = groups;
        this.members = members;
        this.access = access;
        this.headers = headers;
        this.largeReads = largeReads;
        this.snapshotFiles = snapshotFiles;
        this.quotaBytes = quotaBytes;
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> responses) {
        UnaryResponses.send(
                access.caller(replica).authorizeLocally(Requirement.ANY_USER), responses, version -> status());
    }

    /**
     * Requires root. As in etcd, the users that this node knows can be enough, because an operator needs these calls
     * most when there is no majority.
     */
    private CompletableFuture<Long> asRoot() {
        return access.caller(replica).authorize(Requirement.ROOT);
    }

    private CompletableFuture<Long> asRootWithoutCode() {
        return asRoot().exceptionally(refused -> {
            throw EtcdErrors.withoutCode(EtcdErrors.of(refused)).asRuntimeException();
        });
    }

    private StatusResponse status() {
        ReplicaStatus status = replica.status();
        Keyspace keyspace = replica.keyspace();
        long sizeBytes = EMPTY_STORE_BYTES + keyspace.sizeBytes();
        StatusResponse.Builder response = StatusResponse.newBuilder()
                .setHeader(headers.now())
                .setVersion(EtcdApiOptions.REPORTED_VERSION)
                .setDbSize(sizeBytes)
                // Equal to the size: in etcd the difference is what a defragmentation would free, and here that is
                // nothing.
                .setDbSizeInUse(sizeBytes)
                .setDbSizeQuota(quotaBytes)
                .setStorageVersion(STORAGE_VERSION)
                .setDowngradeInfo(DowngradeInfo.getDefaultInstance())
                .setLeader(status.leaderId())
                .setRaftIndex(status.committedIndex())
                .setRaftTerm(status.term())
                .setRaftAppliedIndex(status.appliedIndex())
                .setIsLearner(members.members().isLearner(status.memberId()));
        if (!status.hasLeader()) {
            response.addErrors(EtcdErrors.NO_LEADER.getDescription());
            // A restarted node applies its log only when a leader says what is committed, and looks empty until then.
            if (!replica.hasCaughtUp() && replica.loggedIndex() > status.appliedIndex()) {
                response.addErrors(
                        "revision unknown until there is a leader: the log reaches index " + replica.loggedIndex());
            }
        }
        replica.stall()
                .ifPresent(stall -> response.addErrors(EtcdErrors.of(stall).getDescription()));
        keyspace.alarms()
                .forEach(alarm -> response.addErrors(
                        "memberID:" + Long.toUnsignedString(alarm.memberId()) + " alarm:" + wire(alarm.kind()) + " "));
        return response.build();
    }

    private static AlarmType wire(Alarm.Kind kind) {
        return switch (kind) {
            case NO_SPACE -> AlarmType.NOSPACE;
            case CORRUPT, DIVERGED -> AlarmType.CORRUPT;
        };
    }

    @Override
    public void alarm(AlarmRequest request, StreamObserver<AlarmResponse> responses) {
        Requirement requirement =
                request.getAction() == AlarmRequest.AlarmAction.GET ? Requirement.ANY_USER : Requirement.ROOT;
        CompletableFuture<List<Alarm>> result = access.caller(replica)
                .authorizeLatest(requirement)
                .thenCompose(version -> switch (request.getAction()) {
                    case GET -> CompletableFuture.completedFuture(activeAlarms(request.getAlarm()));
                    case ACTIVATE -> set(requestedAlarms(request), true);
                    case DEACTIVATE -> set(requestedAndActive(request), false);
                    case UNRECOGNIZED ->
                        CompletableFuture.failedFuture(EtcdErrors.UNKNOWN_ALARM_ACTION.asRuntimeException());
                });
        UnaryResponses.send(result, responses, this::alarms);
    }

    private CompletableFuture<List<Alarm>> set(List<Alarm> alarms, boolean active) {
        CompletableFuture<?>[] changes = alarms.stream()
                .map(alarm -> replica.propose(Request.of(new Command.SetAlarm(alarm, active))))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(changes).thenApply(done -> alarms);
    }

    private AlarmResponse alarms(List<Alarm> alarms) {
        AlarmResponse.Builder response = AlarmResponse.newBuilder().setHeader(headers.now());
        alarms.forEach(alarm -> response.addAlarms(
                AlarmMember.newBuilder().setMemberID(alarm.memberId()).setAlarm(wire(alarm.kind()))));
        return response.build();
    }

    private static List<Alarm> requestedAlarms(AlarmRequest request) {
        return switch (request.getAlarm()) {
            case NOSPACE -> List.of(new Alarm(request.getMemberID(), Alarm.Kind.NO_SPACE));
            case CORRUPT -> List.of(new Alarm(request.getMemberID(), Alarm.Kind.CORRUPT));
            default -> List.of();
        };
    }

    /** The active alarms of a kind, or of all kinds; of all members, like etcd. */
    private List<Alarm> activeAlarms(AlarmType type) {
        return replica.keyspace().alarms().stream()
                .filter(alarm -> type == AlarmType.NONE || type == wire(alarm.kind()))
                .toList();
    }

    /** The alarms that a request clears: those it names that are active. */
    private List<Alarm> requestedAndActive(AlarmRequest request) {
        return replica.keyspace().alarms().stream()
                .filter(alarm -> alarm.memberId() == request.getMemberID() && wire(alarm.kind()) == request.getAlarm())
                .toList();
    }

    /** No effect: memory is released as history is removed. Succeeds, so that operators' scripts continue. */
    @Override
    public void defragment(DefragmentRequest request, StreamObserver<DefragmentResponse> responses) {
        UnaryResponses.send(asRootWithoutCode(), responses, version -> DefragmentResponse.getDefaultInstance());
    }

    @Override
    public void hash(HashRequest request, StreamObserver<HashResponse> responses) {
        UnaryResponses.send(
                hashed(0),
                responses,
                hashed -> HashResponse.newBuilder()
                        .setHeader(headers.at(hashed.revision()))
                        .setHash(hashed.hash())
                        .build());
    }

    @Override
    public void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> responses) {
        UnaryResponses.send(
                hashed(request.getRevision()),
                responses,
                hashed -> HashKVResponse.newBuilder()
                        .setHeader(headers.at(hashed.revision()))
                        .setHash(hashed.hash())
                        .setCompactRevision(hashed.compactedRevision())
                        .setHashRevision(hashed.hashRevision())
                        .build());
    }

    private CompletableFuture<HashKv.Hashed> hashed(long revision) {
        return asRootWithoutCode().thenApplyAsync(version -> hash(revision), largeReads);
    }

    private HashKv.Hashed hash(long revision) {
        HashKv result = replica.keyspace().hashKv(revision);
        if (result instanceof HashKv.Refused refused) {
            throw EtcdErrors.of(refused.reason()).asRuntimeException();
        }
        return (HashKv.Hashed) result;
    }

    @Override
    public void moveLeader(MoveLeaderRequest request, StreamObserver<MoveLeaderResponse> responses) {
        UnaryResponses.send(
                asRoot().thenCompose(version -> replica.moveLeader(request.getTargetID())),
                responses,
                moved ->
                        MoveLeaderResponse.newBuilder().setHeader(headers.at(0)).build());
    }

    @Override
    public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> responses) {
        ServerCallStreamObserver<SnapshotResponse> stream = (ServerCallStreamObserver<SnapshotResponse>) responses;
        SnapshotCall call = new SnapshotCall(stream, snapshotFiles);
        List<Caller> inEachGroup = groups.stream().map(access::caller).toList();
        asRootWithoutCode()
                .thenCompose(version -> Backup.captureLatest(groups))
                .thenCompose(backup -> ifStillRoot(inEachGroup, backup))
                .whenComplete(call::start);
    }

    /**
     * Checks again that the caller is root, and closes the backup if not. The node has caught up in order to take the
     * backup, and may only then have learnt that the caller lacks the permission.
     */
    private static CompletableFuture<Backup> ifStillRoot(List<Caller> inEachGroup, Backup backup) {
        return CompletableFuture.allOf(inEachGroup.stream()
                        .map(caller -> caller.authorize(Requirement.ROOT))
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(allowed -> backup)
                .whenComplete((allowed, refused) -> {
                    if (refused != null) {
                        backup.close();
                    }
                });
    }
}
