package io.mandate.formats.node;

import static io.mandate.formats.node.EtcdClient.bytes;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.grpc.stub.StreamObserver;
import io.mandate.etcdapi.AlarmMember;
import io.mandate.etcdapi.AlarmRequest;
import io.mandate.etcdapi.AlarmResponse;
import io.mandate.etcdapi.AuthGrpc;
import io.mandate.etcdapi.AuthRoleGetRequest;
import io.mandate.etcdapi.AuthRoleGetResponse;
import io.mandate.etcdapi.AuthRoleListRequest;
import io.mandate.etcdapi.AuthStatusRequest;
import io.mandate.etcdapi.AuthStatusResponse;
import io.mandate.etcdapi.AuthUserGetRequest;
import io.mandate.etcdapi.AuthUserGetResponse;
import io.mandate.etcdapi.AuthUserListRequest;
import io.mandate.etcdapi.Event;
import io.mandate.etcdapi.HashKVRequest;
import io.mandate.etcdapi.HashKVResponse;
import io.mandate.etcdapi.KeyValue;
import io.mandate.etcdapi.LeaseLeasesRequest;
import io.mandate.etcdapi.LeaseTimeToLiveRequest;
import io.mandate.etcdapi.Member;
import io.mandate.etcdapi.MemberListRequest;
import io.mandate.etcdapi.MemberListResponse;
import io.mandate.etcdapi.RangeResponse;
import io.mandate.etcdapi.WatchCreateRequest;
import io.mandate.etcdapi.WatchGrpc;
import io.mandate.etcdapi.WatchRequest;
import io.mandate.etcdapi.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** All that the etcd API tells about a node's content, as lines. The client is logged in as root. */
public final class NodeContent {
    private NodeContent() {}

    /** The users and the roles; and of each group its revision, hash, keys, leases and history. */
    public static List<String> data(EtcdClient root) {
        List<String> lines = new ArrayList<>(users(root));
        for (int group = 0; group < FixtureNodes.GROUPS; group++) {
            EtcdClient client = root.inGroup(group);
            RangeResponse all = client.all();
            long revision = all.getHeader().getRevision();
            HashKVResponse hash = client.maintenance().hashKV(HashKVRequest.getDefaultInstance());
            lines.add("group " + group + " revision=" + revision + " compacted=" + hash.getCompactRevision() + " hash="
                    + hash.getHash());
            all.getKvsList().forEach(key -> lines.add("  key " + text(key)));
            lines.addAll(leases(client));
            lines.addAll(history(client, hash.getCompactRevision(), revision));
        }
        return lines;
    }

    /** The id of the cluster, its members and their alarms. A restore replaces these. */
    public static List<String> members(EtcdClient root) {
        MemberListResponse members = root.cluster()
                .memberList(MemberListRequest.newBuilder().setLinearizable(true).build());
        List<String> lines = new ArrayList<>(
                List.of("cluster " + Long.toHexString(members.getHeader().getClusterId())));
        for (Member member : members.getMembersList()) {
            lines.add("member " + Long.toHexString(member.getID()) + " name=" + member.getName() + " peer="
                    + member.getPeerURLsList() + " client=" + member.getClientURLsList() + " learner="
                    + member.getIsLearner());
        }
        for (int group = 0; group < FixtureNodes.GROUPS; group++) {
            AlarmResponse alarms = root.inGroup(group).maintenance().alarm(AlarmRequest.getDefaultInstance());
            for (AlarmMember alarm : alarms.getAlarmsList()) {
                lines.add("alarm " + alarm.getAlarm() + " group=" + group + " member="
                        + Long.toHexString(alarm.getMemberID()));
            }
        }
        return lines;
    }

    private static List<String> users(EtcdClient root) {
        AuthGrpc.AuthBlockingStub auth = root.auth();
        AuthStatusResponse status = auth.authStatus(AuthStatusRequest.getDefaultInstance());
        List<String> lines = new ArrayList<>();
        lines.add("auth enabled=" + status.getEnabled() + " revision=" + status.getAuthRevision());
        for (String user :
                auth.userList(AuthUserListRequest.getDefaultInstance()).getUsersList()) {
            AuthUserGetResponse found =
                    auth.userGet(AuthUserGetRequest.newBuilder().setName(user).build());
            lines.add("user " + user + " " + found.getRolesList());
        }
        for (String role :
                auth.roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList()) {
            AuthRoleGetResponse found =
                    auth.roleGet(AuthRoleGetRequest.newBuilder().setRole(role).build());
            lines.add("role " + role + " "
                    + found.getPermList().stream()
                            .map(may -> may.getPermType() + " " + text(may.getKey()) + ".." + text(may.getRangeEnd()))
                            .toList());
        }
        return lines;
    }

    private static List<String> leases(EtcdClient client) {
        return client.leases().leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList().stream()
                .map(lease -> client.leases()
                        .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder()
                                .setID(lease.getID())
                                .setKeys(true)
                                .build()))
                .map(lease -> "  lease " + lease.getID() + " ttl=" + lease.getGrantedTTL() + " keys="
                        + lease.getKeysList().stream()
                                .map(NodeContent::text)
                                .sorted()
                                .toList())
                .sorted()
                .toList();
    }

    private static List<String> history(EtcdClient client, long from, long to) {
        List<String> lines = new ArrayList<>();
        CompletableFuture<List<String>> whole = new CompletableFuture<>();
        StreamObserver<WatchRequest> watch = WatchGrpc.newStub(client.channel()).watch(new StreamObserver<>() {
            @Override
            public void onNext(WatchResponse response) {
                List<Event> events = response.getEventsList();
                events.forEach(event -> lines.add("  event " + event.getType() + " " + text(event.getKv())));
                if (response.getCanceled()) {
                    onError(new IllegalStateException("the watch was canceled: " + response));
                } else if (events.stream().anyMatch(event -> event.getKv().getModRevision() >= to)) {
                    whole.complete(List.copyOf(lines));
                }
            }

            @Override
            public void onError(Throwable failure) {
                whole.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                onError(new IllegalStateException("the watch ended before revision " + to));
            }
        });
        watch.onNext(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(bytes("\0"))
                        .setRangeEnd(bytes("\0"))
                        .setStartRevision(Math.max(1, from)))
                .build());
        try {
            return whole.orTimeout(1, TimeUnit.MINUTES).join();
        } finally {
            watch.onError(new IllegalStateException("the history has been read"));
        }
    }

    private static String text(KeyValue key) {
        return text(key.getKey()) + "=" + text(key.getValue()) + " create=" + key.getCreateRevision() + " mod="
                + key.getModRevision() + " version=" + key.getVersion() + " lease=" + key.getLease();
    }

    private static String text(ByteString bytes) {
        return '"' + TextFormat.escapeBytes(bytes) + '"';
    }
}
