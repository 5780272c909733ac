package io.mandate.formats.node;

import static io.mandate.formats.node.EtcdClient.bytes;
import static io.mandate.testkit.Eventually.eventually;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.mandate.etcdapi.AlarmRequest;
import io.mandate.etcdapi.AlarmType;
import io.mandate.etcdapi.AuthEnableRequest;
import io.mandate.etcdapi.AuthGrpc;
import io.mandate.etcdapi.AuthRoleAddRequest;
import io.mandate.etcdapi.AuthRoleDeleteRequest;
import io.mandate.etcdapi.AuthRoleGrantPermissionRequest;
import io.mandate.etcdapi.AuthRoleRevokePermissionRequest;
import io.mandate.etcdapi.AuthUserAddRequest;
import io.mandate.etcdapi.AuthUserChangePasswordRequest;
import io.mandate.etcdapi.AuthUserDeleteRequest;
import io.mandate.etcdapi.AuthUserGrantRoleRequest;
import io.mandate.etcdapi.AuthUserRevokeRoleRequest;
import io.mandate.etcdapi.CompactionRequest;
import io.mandate.etcdapi.Compare;
import io.mandate.etcdapi.DeleteRangeRequest;
import io.mandate.etcdapi.MemberAddRequest;
import io.mandate.etcdapi.MemberListRequest;
import io.mandate.etcdapi.MemberRemoveRequest;
import io.mandate.etcdapi.Permission;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RequestOp;
import io.mandate.etcdapi.SnapshotRequest;
import io.mandate.etcdapi.SnapshotResponse;
import io.mandate.etcdapi.TxnRequest;
import io.mandate.etcdapi.UserAddOptions;
import io.mandate.formats.files.FileTrees;
import io.mandate.server.raft.identity.NewerDisk;
import io.mandate.server.raft.identity.RefusedDisk;
import io.mandate.server.raft.identity.UntrustedDisk;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;

/**
 * Writes the data directories of a cluster, its backup, and a directory that was restored from the backup.
 *
 * <p>The content is written in two rounds with the same kinds of commands. The first round ends up in the snapshots,
 * and the second one is only in the log, so that both encodings of each thing are read. The nodes themselves add
 * checkpoints of the idle leases, and comparisons of their replicas.
 */
public final class ClusterFixture {
    /** The snapshots have round 1, and the log has round 2. */
    public static final List<Integer> ROUNDS = List.of(1, 2);

    public static final long NO_SNAPSHOTS = 1_000_000;

    private static final long SNAPSHOT_COUNT = 10;

    /** The revision clock does not get so far before 2040, so a group that is raised above it takes a lead. */
    private static final long AHEAD_OF_CLOCK = 50_000_000_000_000L;

    private ClusterFixture() {}

    /** The lease that a round leaves alive in each group. */
    public static long lease(int round) {
        return 100L * round;
    }

    /** A write with a request id. Its answer is kept with the lease of its round. */
    public static long writeOnce(EtcdClient client, int round) {
        return client.withRequestId(lease(round), 1).put(round + "/once", "sent with a request id", 0);
    }

    public static void write(Path target, Path scratch) throws IOException {
        Path directories = scratch.resolve("cluster");
        try (FixtureNodes cluster = new FixtureNodes(directories)) {
            cluster.start(FixtureNodes.INITIAL_MEMBERS, SNAPSHOT_COUNT);
            firstRound(cluster, directories);
            cluster.stopAll();
            List<Path> snapshots = snapshots(directories);

            cluster.start(List.of("a", "b", "c", "d"), NO_SNAPSHOTS);
            EtcdClient root = secondRound(cluster);
            Files.write(target.resolve("data.txt"), NodeContent.data(root));
            Files.write(target.resolve("members.txt"), NodeContent.members(root));
            Files.writeString(target.resolve("hello.txt"), cluster.helloOf("a"));
            Files.writeString(target.resolve("remaining-seconds.txt"), root.remainingSeconds(lease(1)) + "\n");
            backUp(root, target.resolve("backup"));
            cluster.stopAll();
            if (!snapshots(directories).equals(snapshots)) {
                throw new IllegalStateException("a snapshot has some of the second round: " + snapshots(directories));
            }
        }
        FileTrees.delete(directories.resolve("c"));
        FileTrees.zip(directories, target.resolve("cluster.zip"));

        try (FixtureNodes restored = new FixtureNodes(scratch.resolve("restored"))) {
            restored.restore(target.resolve("backup"));
        }
        FileTrees.zip(scratch.resolve("restored"), target.resolve("restored.zip"));
    }

    /** Writes the files by which a node marks its data directory as one that must not start. */
    public static void writeMarks(Path target) {
        UntrustedDisk.mark(target, "its data differ from those of the majority");
        // The result is the exception that would end the node.
        var unused = RefusedDisk.mark(FixtureNodes.alone(target), 0);
        unused = NewerDisk.mark(target, "the leader lacks its entry 7");
    }

    private static void firstRound(FixtureNodes cluster, Path directories) throws IOException {
        addMember(cluster.client("a"), "d", false);
        cluster.start(List.of("d"), SNAPSHOT_COUNT);

        AuthGrpc.AuthBlockingStub auth = cluster.client("a").auth();
        addUser(auth, "root", EtcdClient.password("root"), "root");
        auth.authEnable(AuthEnableRequest.getDefaultInstance());
        writeUsers(cluster.client("a").as("root").auth(), 1);
        EtcdClient root = cluster.client("a").as("root");
        root.inGroup(2).raiseRevisionAbove(AHEAD_OF_CLOCK);
        for (int group = 0; group < FixtureNodes.GROUPS; group++) {
            writeKeys(root.inGroup(group), 1);
        }
        raiseAlarm(root.inGroup(2));

        // The first new snapshot may have been begun before the last write.
        awaitNewSnapshots(root, directories);
        awaitNewSnapshots(root, directories);
    }

    private static EtcdClient secondRound(FixtureNodes cluster) {
        writeUsers(cluster.client("a").as("root").auth(), 2);
        EtcdClient root = cluster.client("a").as("root");
        // A raise is refused while a member has not been reached, so it comes before the learner.
        root.inGroup(1).raiseRevisionAbove(AHEAD_OF_CLOCK);
        long removed = root.cluster().memberList(MemberListRequest.getDefaultInstance()).getMembersList().stream()
                .filter(member -> member.getName().equals("c"))
                .findFirst()
                .orElseThrow()
                .getID();
        whenHealthy(() -> root.cluster()
                .memberRemove(MemberRemoveRequest.newBuilder().setID(removed).build()));
        cluster.stop("c");
        writeKeys(root, 2);
        // Nobody knows the version of a member that has never started, so the batches have format 1 from here on.
        addMember(root, FixtureNodes.LEARNER, true);
        writeKeys(root.inGroup(1), 2);
        raiseAlarm(root.inGroup(1));
        return root;
    }

    private static void writeKeys(EtcdClient client, int round) {
        String at = round + "/";
        client.put(at + "changed", "first", 0);
        client.put(at + "deleted", "before the compaction", 0);
        client.delete(at + "deleted");
        long compacted = client.put(at + "changed", "second", 0);
        // A second compaction would drop the history that the snapshot has.
        if (round == 1 || client.group() == 1) {
            client.kv()
                    .compact(CompactionRequest.newBuilder()
                            .setRevision(compacted)
                            .setPhysical(true)
                            .build());
        }
        client.put(at + "changed", "third: ü€\n", 0);
        client.put(at + "empty", "", 0);
        client.kv()
                .put(PutRequest.newBuilder()
                        .setKey(bytes(at).concat(ByteString.fromHex("00ff")))
                        .setValue(ByteString.fromHex("fe00807f"))
                        .build());

        long lease = lease(round);
        client.grant(lease, 86_400L * round);
        client.put(at + "leased", "first", lease);
        client.kv()
                .put(EtcdClient.putOf(at + "leased", "same lease", 0).toBuilder()
                        .setIgnoreLease(true)
                        .build());
        client.kv()
                .put(EtcdClient.putOf(at + "empty", "", lease).toBuilder()
                        .setIgnoreValue(true)
                        .build());
        client.grant(lease + 1, 600);
        client.put(at + "revoked", "gone", lease + 1);
        client.revoke(lease + 1);
        client.grant(lease + 2, 3);
        client.put(at + "expired", "gone", lease + 2);
        eventually("the short lease expires", () -> client.get(at + "expired").getCount() == 0);

        writeTransactions(client, at, lease);
        writeOnce(client, round);
    }

    private static void writeTransactions(EtcdClient client, String at, long lease) {
        client.put(at + "range/1", "one", 0);
        client.put(at + "range/2", "two", 0);
        Compare.Builder changed = Compare.newBuilder().setKey(bytes(at + "changed"));
        TxnRequest fails = TxnRequest.newBuilder()
                .addCompare(
                        changed.clone().setTarget(Compare.CompareTarget.VALUE).setValue(bytes("another")))
                .addSuccess(put(at + "inner", "wrong branch"))
                .addFailure(put(at + "inner", "failure branch"))
                .build();
        client.kv()
                .txn(TxnRequest.newBuilder()
                        .addCompare(changed.clone()
                                .setTarget(Compare.CompareTarget.VERSION)
                                .setVersion(3))
                        .addCompare(changed.clone()
                                .setTarget(Compare.CompareTarget.CREATE)
                                .setResult(Compare.CompareResult.GREATER)
                                .setCreateRevision(1))
                        .addCompare(changed.clone()
                                .setTarget(Compare.CompareTarget.MOD)
                                .setResult(Compare.CompareResult.LESS)
                                .setModRevision(1_000))
                        .addCompare(changed.clone()
                                .setTarget(Compare.CompareTarget.LEASE)
                                .setResult(Compare.CompareResult.NOT_EQUAL)
                                .setLease(lease))
                        .addSuccess(put(at + "outer", "success branch"))
                        .addSuccess(RequestOp.newBuilder()
                                .setRequestRange(RangeRequest.newBuilder().setKey(changed.getKey())))
                        .addSuccess(RequestOp.newBuilder()
                                .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                                        .setKey(bytes(at + "range/"))
                                        .setRangeEnd(bytes(at + "range0"))))
                        .addSuccess(RequestOp.newBuilder().setRequestTxn(fails))
                        .addFailure(put(at + "outer", "wrong branch"))
                        .build());
    }

    private static RequestOp put(String key, String value) {
        return RequestOp.newBuilder()
                .setRequestPut(EtcdClient.putOf(key, value, 0))
                .build();
    }

    /** Leaves the user {@code reader-<round>}, who may read the keys of the round and write one of them. */
    private static void writeUsers(AuthGrpc.AuthBlockingStub auth, int round) {
        String reader = "reader-" + round;
        addUser(auth, reader, "replaced", reader);
        auth.userChangePassword(AuthUserChangePasswordRequest.newBuilder()
                .setName(reader)
                .setPassword(EtcdClient.password(reader))
                .build());
        permit(auth, reader, Permission.Type.READ, round + "/", round + "0");
        permit(auth, reader, Permission.Type.WRITE, round + "/changed", "");
        permit(auth, reader, Permission.Type.READWRITE, "revoked", "");
        auth.roleRevokePermission(AuthRoleRevokePermissionRequest.newBuilder()
                .setRole(reader)
                .setKey(bytes("revoked"))
                .build());
        auth.userAdd(AuthUserAddRequest.newBuilder()
                .setName("certified-" + round)
                .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                .build());

        addUser(auth, "deleted", "deleted", "deleted");
        auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser(reader)
                .setRole("root")
                .build());
        auth.userRevokeRole(AuthUserRevokeRoleRequest.newBuilder()
                .setName(reader)
                .setRole("root")
                .build());
        auth.userDelete(AuthUserDeleteRequest.newBuilder().setName("deleted").build());
        auth.roleDelete(AuthRoleDeleteRequest.newBuilder().setRole("deleted").build());
    }

    private static void addUser(AuthGrpc.AuthBlockingStub auth, String user, String password, String role) {
        auth.userAdd(AuthUserAddRequest.newBuilder()
                .setName(user)
                .setPassword(password)
                .build());
        auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(role).build());
        auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser(user)
                .setRole(role)
                .build());
    }

    private static void permit(
            AuthGrpc.AuthBlockingStub auth, String role, Permission.Type type, String key, String end) {
        auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                .setName(role)
                .setPerm(Permission.newBuilder()
                        .setPermType(type)
                        .setKey(bytes(key))
                        .setRangeEnd(bytes(end)))
                .build());
    }

    private static void raiseAlarm(EtcdClient client) {
        client.maintenance()
                .alarm(AlarmRequest.newBuilder()
                        .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                        .setAlarm(AlarmType.NOSPACE)
                        .setMemberID(client.all().getHeader().getMemberId())
                        .build());
    }

    private static void addMember(EtcdClient client, String name, boolean learner) {
        whenHealthy(() -> client.cluster()
                .memberAdd(MemberAddRequest.newBuilder()
                        .addPeerURLs(FixtureNodes.peerUrl(name).toString())
                        .setIsLearner(learner)
                        .build()));
    }

    /** A cluster refuses to change its members until they have been connected for a while. */
    private static void whenHealthy(Supplier<?> change) {
        eventually("the members can be changed", () -> {
            try {
                return change.get() != null;
            } catch (StatusRuntimeException refused) {
                if (!String.valueOf(refused.getMessage()).contains("unhealthy cluster")) {
                    throw refused;
                }
                return false;
            }
        });
    }

    /** Deletes a key that does not exist, which makes the logs grow and changes no content. */
    private static void awaitNewSnapshots(EtcdClient root, Path directories) throws IOException {
        List<Path> before = snapshots(directories);
        eventually("every group of every node has a new snapshot", () -> {
            for (int group = 0; group < FixtureNodes.GROUPS; group++) {
                root.inGroup(group).delete("nothing".repeat(20));
            }
            return snapshots(directories).stream()
                            .filter(file -> !before.contains(file))
                            .map(Path::getParent)
                            .distinct()
                            .count()
                    == 4L * FixtureNodes.GROUPS;
        });
    }

    private static List<Path> snapshots(Path directories) throws IOException {
        return FileTrees.files(directories).stream()
                .filter(file -> file.toString().matches(".*snapshots.[0-9]+.[0-9a-f]{16}"))
                .toList();
    }

    private static void backUp(EtcdClient root, Path file) throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            Iterator<SnapshotResponse> chunks = root.maintenance().snapshot(SnapshotRequest.getDefaultInstance());
            while (chunks.hasNext()) {
                chunks.next().getBlob().writeTo(out);
            }
        }
    }
}
