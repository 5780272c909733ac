package io.mandate.server.etcd;

import static io.mandate.server.Eventually.eventually;
import static io.mandate.server.etcd.EtcdApiFixture.assertRefused;
import static io.mandate.server.etcd.EtcdApiFixture.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.mandate.etcdapi.AlarmRequest;
import io.mandate.etcdapi.AlarmType;
import io.mandate.etcdapi.AuthStatusRequest;
import io.mandate.etcdapi.AuthenticateRequest;
import io.mandate.etcdapi.DefragmentRequest;
import io.mandate.etcdapi.DefragmentResponse;
import io.mandate.etcdapi.DowngradeRequest;
import io.mandate.etcdapi.HashKVRequest;
import io.mandate.etcdapi.HashKVResponse;
import io.mandate.etcdapi.HashRequest;
import io.mandate.etcdapi.MaintenanceGrpc;
import io.mandate.etcdapi.Member;
import io.mandate.etcdapi.MemberAddRequest;
import io.mandate.etcdapi.MemberListRequest;
import io.mandate.etcdapi.MemberListResponse;
import io.mandate.etcdapi.MemberRemoveRequest;
import io.mandate.etcdapi.MemberUpdateRequest;
import io.mandate.etcdapi.MoveLeaderRequest;
import io.mandate.etcdapi.SnapshotRequest;
import io.mandate.etcdapi.SnapshotResponse;
import io.mandate.etcdapi.StatusRequest;
import io.mandate.etcdapi.StatusResponse;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.HashKv;
import io.mandate.keyspace.api.Request;
import io.mandate.server.auth.AuthOptions;
import io.mandate.server.auth.Tokens;
import io.mandate.server.backup.BackupFile;
import io.mandate.server.etcd.call.AccessControl;
import io.mandate.server.etcd.call.Headers;
import io.mandate.server.etcd.maintenance.MaintenanceService;
import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.ReplicationException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of the Cluster, Maintenance and Auth services. */
class OperatorServicesTest {
    private final EtcdApiFixture api = new EtcdApiFixture();

    @AfterEach
    void close() {
        api.close();
    }

    @Test
    void membersAreListedInTheOrderOfTheirUnsignedIdsAndWithoutARevision() {
        api.members.present = new Members(
                1,
                List.of(member(-1, "third", true), member(1, "first", true), member(Long.MAX_VALUE, "second", false)),
                List.of());
        publish(1, "first");
        publish(Long.MAX_VALUE, "second");
        publish(7, "removed");

        MemberListResponse response = api.cluster().memberList(MemberListRequest.getDefaultInstance());
        assertThat(response.getMembersList())
                .extracting(Member::getName)
                .as("the third has not started")
                .containsExactly("first", "second", "");
        assertThat(response.getMembersList()).extracting(Member::getIsLearner).containsExactly(false, true, false);
        assertThat(response.getMembers(0).getClientURLsList()).containsExactly("http://first:2379");
        assertThat(response.getMembers(2).getPeerURLsList()).containsExactly("http://third:2380");
        assertThat(response.getHeader().getRevision()).isZero();
        assertThat(response.getHeader().getMemberId()).isEqualTo(MemoryReplica.MEMBER_ID);
        assertThat(api.replica.barriers).hasValue(0);

        api.cluster()
                .memberList(MemberListRequest.newBuilder().setLinearizable(true).build());
        assertThat(api.replica.barriers).hasValue(1);
    }

    private static ClusterMember member(long id, String name, boolean voter) {
        return new ClusterMember(id, "http://" + name + ":2380", voter, new UUID(id, 1));
    }

    @Test
    void onlyOnePeerUrlWithAPortAndWithoutAPathIsAccepted() {
        for (List<String> urls : List.of(
                List.<String>of(),
                List.of("http://a:1", "http://b:1"),
                List.of("a:2380"),
                List.of("http://a"),
                List.of("https://a:2380"),
                List.of("http://a:2380/path"),
                List.of("http://a:99999"),
                List.of("http://" + "a".repeat(250) + ":2380"))) {
            assertRefused(
                    () -> api.cluster()
                            .memberAdd(MemberAddRequest.newBuilder()
                                    .addAllPeerURLs(urls)
                                    .build()),
                    Code.INVALID_ARGUMENT,
                    "etcdserver: given member URLs are invalid");
        }
        assertThat(api.members.requested).isEmpty();
    }

    @Test
    void noMemberGetsTheAddressThatStandsForAll() {
        String why = "mandate: 0.0.0.0 and [::] are where a node listens, not where others reach it: name the"
                + " member's host or address in its peer URL";
        for (String host : List.of("0.0.0.0", "0", "[::]", "[0:0:0:0:0:0:0:0]", "[::FFFF:0.0.0.0]")) {
            String url = "http://" + host + ":2380";
            MemberAddRequest add =
                    MemberAddRequest.newBuilder().addPeerURLs(url).build();
            MemberUpdateRequest update =
                    MemberUpdateRequest.newBuilder().setID(1).addPeerURLs(url).build();

            assertRefused(() -> api.cluster().memberAdd(add), Code.INVALID_ARGUMENT, why);
            assertRefused(() -> api.cluster().memberUpdate(update), Code.INVALID_ARGUMENT, why);
        }
        assertThat(api.members.requested).isEmpty();
        assertThat(List.of("http://10.0.0.0:2380", "http://[::1]:2380")).noneMatch(ClusterMember::isAnyAddress);
    }

    /** The codes and texts are those of etcd 3.5.30, except the limit of members, which it does not have. */
    @Test
    void aRefusedChangeOfMembersHasEtcdsError() {
        Map<Kind, String> errors = Map.of(
                Kind.MEMBER_NOT_FOUND, "NOT_FOUND etcdserver: member not found",
                Kind.PEER_URL_EXISTS, "FAILED_PRECONDITION etcdserver: Peer URLs already exists",
                Kind.TOO_MANY_MEMBERS,
                        "FAILED_PRECONDITION mandate: too many members in cluster: remove one before you add another",
                Kind.TOO_MANY_LEARNERS, "FAILED_PRECONDITION etcdserver: too many learner members in cluster",
                Kind.NOT_A_LEARNER, "FAILED_PRECONDITION etcdserver: can only promote a learner member",
                Kind.LEARNER_NOT_READY,
                        "FAILED_PRECONDITION etcdserver: can only promote a learner member which is in sync with"
                                + " leader",
                Kind.NOT_ENOUGH_STARTED,
                        "FAILED_PRECONDITION etcdserver: re-configuration failed due to not enough started members",
                Kind.UNHEALTHY, "UNAVAILABLE etcdserver: unhealthy cluster");
        errors.forEach((kind, error) -> {
            api.members.failWith(kind);
            Status status = catchThrowableOfType(
                            StatusRuntimeException.class,
                            () -> api.cluster().memberRemove(MemberRemoveRequest.getDefaultInstance()))
                    .getStatus();
            assertThat(status.getCode() + " " + status.getDescription()).isEqualTo(error);
        });
    }

    private void publish(long id, String name) {
        api.replica.apply(Request.of(new Command.PublishMember(new io.mandate.keyspace.api.Member(
                id, name, List.of("http://" + name + ":2380"), List.of("http://" + name + ":2379")))));
    }

    @Test
    void statusReportsAVersionThatKubernetesTrustsAndTheErrors() {
        StatusResponse healthy = api.maintenance().status(StatusRequest.getDefaultInstance());
        assertThat(healthy.getVersion()).isEqualTo("3.7.1");
        assertThat(healthy.getStorageVersion()).isEqualTo("3.7.0");
        assertThat(healthy.hasDowngradeInfo()).isTrue();
        assertThat(healthy.getLeader()).isEqualTo(MemoryReplica.MEMBER_ID);
        assertThat(healthy.getRaftIndex()).isEqualTo(11);
        assertThat(healthy.getRaftAppliedIndex()).isEqualTo(10);
        assertThat(healthy.getErrorsList()).isEmpty();

        api.maintenance().alarm(alarm(AlarmRequest.AlarmAction.ACTIVATE, AlarmType.NOSPACE));
        api.replica.leaderKnown(false);
        assertThat(api.maintenance().status(StatusRequest.getDefaultInstance()).getErrorsList())
                .containsExactly("etcdserver: no leader", "memberID:225 alarm:NOSPACE ");
    }

    private static AlarmRequest alarm(AlarmRequest.AlarmAction action, AlarmType type) {
        return AlarmRequest.newBuilder()
                .setAction(action)
                .setMemberID(MemoryReplica.MEMBER_ID)
                .setAlarm(type)
                .build();
    }

    @Test
    void anUnknownAlarmActionClearsNothing() {
        api.maintenance().alarm(alarm(AlarmRequest.AlarmAction.ACTIVATE, AlarmType.CORRUPT));

        assertRefused(
                () -> api.maintenance()
                        .alarm(alarm(AlarmRequest.AlarmAction.GET, AlarmType.CORRUPT).toBuilder()
                                .setActionValue(9)
                                .build()),
                Code.INVALID_ARGUMENT,
                "mandate: unknown action or kind of alarm");
        assertThat(api.replica.keyspace().alarms()).hasSize(1);
    }

    /** As in etcd 3.5.30. */
    @Test
    void onlyTheNamedAlarmIsClearedAndGetReturnsThoseOfAllMembers() {
        api.maintenance().alarm(alarm(AlarmRequest.AlarmAction.ACTIVATE, AlarmType.NOSPACE));

        AlarmRequest otherMember = alarm(AlarmRequest.AlarmAction.DEACTIVATE, AlarmType.NOSPACE).toBuilder()
                .setMemberID(0)
                .build();
        assertThat(api.maintenance().alarm(otherMember).getAlarmsCount()).isZero();
        assertThat(api.maintenance()
                        .alarm(alarm(AlarmRequest.AlarmAction.DEACTIVATE, AlarmType.NONE))
                        .getAlarmsCount())
                .isZero();
        assertThat(api.maintenance()
                        .alarm(AlarmRequest.newBuilder().setMemberID(6).build())
                        .getAlarmsCount())
                .isEqualTo(1);
    }

    @Test
    void aClearedAlarmIsReturnedOnce() {
        api.maintenance().alarm(alarm(AlarmRequest.AlarmAction.ACTIVATE, AlarmType.NOSPACE));

        AlarmRequest clear = alarm(AlarmRequest.AlarmAction.DEACTIVATE, AlarmType.NOSPACE);
        assertThat(api.maintenance().alarm(clear).getAlarmsCount()).isEqualTo(1);
        assertThat(api.maintenance().alarm(clear).getAlarmsCount()).isZero();
    }

    @Test
    void hashesMatchTheKeyspaceAndUnknownRevisionsAreRefused() {
        api.kv().put(put("a", "1"));
        HashKVResponse response = api.maintenance().hashKV(HashKVRequest.getDefaultInstance());

        assertThat(response.getHashRevision()).isEqualTo(2);
        assertThat(response.getCompactRevision()).isEqualTo(-1);
        assertThat(api.maintenance().hash(HashRequest.getDefaultInstance()).getHash())
                .isEqualTo(response.getHash());
        api.kv().put(put("a", "2"));
        assertThat(api.maintenance().hashKV(HashKVRequest.getDefaultInstance()).getHash())
                .isNotEqualTo(response.getHash());
        assertRefused(
                () -> api.maintenance()
                        .hashKV(HashKVRequest.newBuilder().setRevision(4).build()),
                Code.OUT_OF_RANGE,
                "etcdserver: mvcc: required revision is a future revision");
    }

    @Test
    void leadershipMovesOnlyToAMember() {
        assertRefused(
                () -> api.maintenance()
                        .moveLeader(
                                MoveLeaderRequest.newBuilder().setTargetID(5).build()),
                Code.FAILED_PRECONDITION,
                "etcdserver: bad leader transferee");
        api.maintenance()
                .moveLeader(MoveLeaderRequest.newBuilder()
                        .setTargetID(MemoryReplica.MEMBER_ID)
                        .build());
    }

    @Test
    void aSnapshotIsWholeBlocksFollowedByTheirDigestAndRestoresTheKeyspace(@TempDir Path directory) throws Exception {
        for (int i = 0; i < 40; i++) {
            api.kv().put(put("k" + i, "v".repeat(20_000 + i)));
        }
        List<SnapshotResponse> messages = new ArrayList<>();
        api.maintenance().snapshot(SnapshotRequest.getDefaultInstance()).forEachRemaining(messages::add);

        List<SnapshotResponse> data = messages.subList(0, messages.size() - 1);
        long size = data.stream().mapToLong(message -> message.getBlob().size()).sum();
        assertThat(size).isGreaterThan(800_000);
        assertThat(size % 512).isZero();
        MessageDigest digest = MessageDigest.getInstance("SHA-256");

        long sent = 0;
        ByteString all = ByteString.EMPTY;
        for (SnapshotResponse message : data) {
            sent += message.getBlob().size();
            assertThat(message.getRemainingBytes()).isEqualTo(size - sent);
            digest.update(message.getBlob().toByteArray());
            all = all.concat(message.getBlob());
        }
        assertThat(messages.getLast().getBlob()).isEqualTo(ByteString.copyFrom(digest.digest()));
        Path file = Files.write(
                directory.resolve("saved"),
                all.concat(messages.getLast().getBlob()).toByteArray());
        List<HashKv> restored = new ArrayList<>();
        BackupFile.open(file).forEachGroup((keyspace, group) -> restored.add(keyspace.hashKv(0)));
        assertThat(restored).containsExactly(api.replica.keyspace().hashKv(0));
    }

    @Test
    void defragmentSucceedsWithoutEffect() {
        assertThat(api.maintenance().defragment(DefragmentRequest.getDefaultInstance()))
                .isEqualTo(DefragmentResponse.getDefaultInstance());
    }

    @Test
    void authenticationIsReportedAsDisabled() {
        assertThat(api.auth().authStatus(AuthStatusRequest.getDefaultInstance()))
                .satisfies(status -> {
                    assertThat(status.getEnabled()).isFalse();
                    assertThat(status.getAuthRevision()).isEqualTo(1);
                });
        assertRefused(
                () -> api.auth()
                        .authenticate(AuthenticateRequest.newBuilder()
                                .setName("root")
                                .setPassword("x")
                                .build()),
                Code.FAILED_PRECONDITION,
                "etcdserver: authentication is not enabled");
    }

    @Test
    void unimplementedMethodsAreRefusedByName() {
        assertUnimplemented(
                () -> api.maintenance().downgrade(DowngradeRequest.getDefaultInstance()), "Maintenance/Downgrade");
    }

    private static void assertUnimplemented(ThrowingCallable call, String method) {
        StatusRuntimeException refusal = catchThrowableOfType(StatusRuntimeException.class, call);
        assertThat(refusal).as(method).isNotNull();
        assertThat(refusal.getStatus().getCode()).isEqualTo(Code.UNIMPLEMENTED);
        assertThat(refusal.getStatus().getDescription()).contains("etcdserverpb." + method);
    }

    private MaintenanceService maintenanceOn(Executor executor) {
        AccessControl access = new AccessControl(
                api.replica,
                new Tokens(AuthOptions.DEFAULT, api.replica, InstantSource.system()),
                false,
                Runnable::run,
                Runnable::run);
        return new MaintenanceService(
                api.replica,
                List.of(api.replica),
                api.members,
                access,
                new Headers(api.replica),
                executor,
                executor,
                api.api.groupQuotaBytes());
    }

    @Test
    void aSnapshotWhoseThreadHangsFailsWhenItsPinIsRevoked() throws IOException {
        CompletableFuture<Runnable> neverRun = new CompletableFuture<>();
        String name = InProcessServerBuilder.generateName();
        Server server = InProcessServerBuilder.forName(name)
                .addService(maintenanceOn(neverRun::complete))
                .build()
                .start();
        ManagedChannel channel = InProcessChannelBuilder.forName(name).build();
        try {
            Iterator<SnapshotResponse> responses = MaintenanceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(1, TimeUnit.MINUTES)
                    .snapshot(SnapshotRequest.getDefaultInstance());
            eventually("the capture", neverRun::isDone);
            api.replica.keyspace().pins().forEach(pin -> pin.revoke("it hangs"));
            assertThatThrownBy(responses::next).hasMessageContainingAll("UNAVAILABLE", "it hangs");
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    @Test
    void aHashThatTheFullExecutorRefusesFailsWithEtcdsText() {
        MaintenanceService full = maintenanceOn(task -> {
            throw new RejectedExecutionException();
        });
        CompletableFuture<HashKVResponse> response = new CompletableFuture<>();
        full.hashKV(HashKVRequest.getDefaultInstance(), new StreamObserver<>() {
            @Override
            public void onNext(HashKVResponse hash) {
                response.complete(hash);
            }

            @Override
            public void onError(Throwable failure) {
                response.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {}
        });
        assertThatThrownBy(response::join).hasMessageContaining("UNKNOWN: etcdserver: too many requests");
    }
}
