package io.mandate.verify.differential.source;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.mandate.etcdapi.AlarmRequest;
import io.mandate.etcdapi.AuthDisableRequest;
import io.mandate.etcdapi.AuthEnableRequest;
import io.mandate.etcdapi.AuthGrpc;
import io.mandate.etcdapi.AuthRoleAddRequest;
import io.mandate.etcdapi.AuthRoleDeleteRequest;
import io.mandate.etcdapi.AuthRoleGetRequest;
import io.mandate.etcdapi.AuthRoleGrantPermissionRequest;
import io.mandate.etcdapi.AuthRoleListRequest;
import io.mandate.etcdapi.AuthRoleRevokePermissionRequest;
import io.mandate.etcdapi.AuthStatusRequest;
import io.mandate.etcdapi.AuthUserAddRequest;
import io.mandate.etcdapi.AuthUserChangePasswordRequest;
import io.mandate.etcdapi.AuthUserDeleteRequest;
import io.mandate.etcdapi.AuthUserGetRequest;
import io.mandate.etcdapi.AuthUserGrantRoleRequest;
import io.mandate.etcdapi.AuthUserListRequest;
import io.mandate.etcdapi.AuthUserRevokeRoleRequest;
import io.mandate.etcdapi.AuthenticateRequest;
import io.mandate.etcdapi.ClusterGrpc;
import io.mandate.etcdapi.DefragmentRequest;
import io.mandate.etcdapi.HashKVRequest;
import io.mandate.etcdapi.HashRequest;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.etcdapi.LeaseKeepAliveRequest;
import io.mandate.etcdapi.LeaseLeasesRequest;
import io.mandate.etcdapi.LeaseRevokeRequest;
import io.mandate.etcdapi.LeaseTimeToLiveRequest;
import io.mandate.etcdapi.MaintenanceGrpc;
import io.mandate.etcdapi.MemberListRequest;
import io.mandate.etcdapi.MemberRemoveRequest;
import io.mandate.etcdapi.MoveLeaderRequest;
import io.mandate.etcdapi.Permission;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.SnapshotRequest;
import io.mandate.etcdapi.StatusRequest;
import io.mandate.etcdapi.WatchCreateRequest;
import io.mandate.etcdapi.WatchGrpc;
import io.mandate.etcdapi.WatchRequest;
import io.mandate.etcdapi.election.CampaignRequest;
import io.mandate.etcdapi.election.CampaignResponse;
import io.mandate.etcdapi.election.ElectionGrpc;
import io.mandate.etcdapi.election.LeaderKey;
import io.mandate.etcdapi.election.LeaderRequest;
import io.mandate.etcdapi.election.ProclaimRequest;
import io.mandate.etcdapi.election.ResignRequest;
import io.mandate.etcdapi.lock.LockGrpc;
import io.mandate.etcdapi.lock.LockRequest;
import io.mandate.etcdapi.lock.LockResponse;
import io.mandate.etcdapi.lock.UnlockRequest;
import io.mandate.verify.differential.step.Requests;
import io.mandate.verify.differential.step.Step;
import io.mandate.verify.differential.step.StepAnswer;
import io.mandate.verify.differential.step.UnaryCall;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/**
 * Random requests of six users, of root and of strangers, between which root changes users, roles and permissions. It
 * leaves out what docs/server/etcd-compatibility.md lists as deliberate differences: two permissions of a role with one
 * first key, watches without an end, empty ranges of users, and transactions of strangers.
 */
public final class RequestsOfUsers {
    public static final String ROOT = "root";

    /** Has no token. */
    public static final String NOBODY = "";

    /** Has a token that no server has given out. */
    public static final String FORGER = "forger";

    private static final List<String> USERS = List.of("u1", "u2", "u3", "u4", "u5", "u6");
    private static final List<String> ROLES = List.of("r1", "r2", "r3", "r4", "r5", "r6");

    /** Ranges that overlap, touch and leave gaps, among the keys of the requests. */
    private static final List<List<String>> RANGES = List.of(
            List.of("\0", "\0"),
            List.of("a", "b"),
            List.of("a/", "a0"),
            List.of("b", "c/2"),
            List.of("c/2", "d"),
            List.of("c", ""),
            List.of("c\0", "e"),
            List.of("d/1", ""),
            List.of("d", "\0"),
            List.of("e/", "e0"),
            List.of("", ""),
            List.of("z", "y"));

    /**
     * One call.
     *
     * @param responses how many to wait for, unless it ends before
     */
    public record Call(String user, MethodDescriptor<?, ?> method, Message request, int responses) {}

    private final SeededRandom random;
    private final Model model = new Model();
    private final RandomKeyValues keyValues;
    private final RandomTransactions transactions;
    private final Deque<Call> pending = new ArrayDeque<>();
    private int names;

    public RequestsOfUsers(long seed) {
        this.random = new SeededRandom(seed);
        this.keyValues = new RandomKeyValues(random, model);
        this.transactions = new RandomTransactions(random, model, keyValues);
        enable();
        addUser(ROOT, ROOT);
        enable();
        grantRole(ROOT, ROOT, ROOT);
        USERS.forEach(user -> addUser(ROOT, user));
        for (String role : ROLES) {
            add(
                    ROOT,
                    AuthGrpc.getRoleAddMethod(),
                    AuthRoleAddRequest.newBuilder().setName(role));
            for (int i = 0; i < 3; i++) {
                grantPermission(ROOT, role);
                grantRole(ROOT, random.pick(USERS), role);
            }
        }
        enable();
    }

    public Call next() {
        if (pending.isEmpty()) {
            int choice = random.below(100);
            String user =
                    random.chance(5) ? random.pick(NOBODY, FORGER) : random.chance(15) ? ROOT : random.pick(USERS);
            if (choice < 55) {
                keys(user);
            } else if (choice < 70) {
                leases(user);
            } else if (choice < 77) {
                recipes(user);
            } else if (choice < 82) {
                operations(user);
            } else {
                users(random.chance(75) ? ROOT : user);
            }
        }
        return pending.remove();
    }

    /** Learns from the reference's answer. */
    public void observe(Call call, StepAnswer answer) {
        Stream.of(UnaryCall.values())
                .filter(known -> known.method().equals(call.method))
                .forEach(known -> model.observe(new Step.Call(known, call.request), answer));
        if (answer.text().endsWith("invalid auth token") && !call.user.equals(FORGER)) {
            addUser(ROOT, call.user);
            logIn(call.user);
        } else if (answer.isOk() && call.request instanceof PutRequest put && random.chance(10)) {
            pending.add(new Call(
                    call.user,
                    WatchGrpc.getWatchMethod(),
                    WatchRequest.newBuilder()
                            .setCreateRequest(WatchCreateRequest.newBuilder()
                                    .setKey(put.getKey())
                                    .setStartRevision(answer.revision()))
                            .build(),
                    2));
        }
        answer.message(LockResponse.class)
                .ifPresent(held -> add(
                        random.pick(USERS),
                        LockGrpc.getUnlockMethod(),
                        UnlockRequest.newBuilder().setKey(held.getKey())));
        answer.message(CampaignResponse.class).map(CampaignResponse::getLeader).ifPresent(leader -> {
            add(
                    random.pick(USERS),
                    ElectionGrpc.getProclaimMethod(),
                    ProclaimRequest.newBuilder().setLeader(leader));
            add(
                    random.pick(USERS),
                    ElectionGrpc.getLeaderMethod(),
                    LeaderRequest.newBuilder().setName(leader.getName()));
            add(
                    ROOT,
                    ElectionGrpc.getObserveMethod(),
                    LeaderRequest.newBuilder().setName(leader.getName()));
            add(
                    random.pick(USERS),
                    ElectionGrpc.getResignMethod(),
                    ResignRequest.newBuilder().setLeader(leader));
        });
    }

    private void add(String user, MethodDescriptor<?, ?> method, Message.Builder request) {
        pending.add(new Call(
                user, method, USERS.contains(user) ? withoutEmptyRanges(request.build()) : request.build(), 1));
    }

    /** Whether etcd permits a range that has no key depends on the shape of its tree of permissions. */
    private static Message withoutEmptyRanges(Message message) {
        Message.Builder copy = message.toBuilder();
        message.getAllFields().forEach((field, value) -> {
            if (value instanceof Message inner) {
                copy.setField(field, withoutEmptyRanges(inner));
            } else if (value instanceof List<?> list) {
                copy.setField(
                        field,
                        list.stream()
                                .map(inner -> withoutEmptyRanges((Message) inner))
                                .toList());
            } else if (field.getName().equals("range_end") && !value.equals(Requests.ZERO)) {
                ByteString key = (ByteString)
                        message.getField(message.getDescriptorForType().findFieldByName("key"));
                if (ByteString.unsignedLexicographicalComparator().compare((ByteString) value, key) <= 0) {
                    copy.clearField(field);
                }
            }
        });
        return copy.build();
    }

    private void keys(String user) {
        switch (random.below(user.equals(NOBODY) ? 8 : 11)) {
            case 0, 1, 2 -> add(user, KVGrpc.getPutMethod(), keyValues.put().toBuilder());
            case 3, 4, 5 -> add(user, KVGrpc.getRangeMethod(), keyValues.range().toBuilder());
            case 6 -> add(user, KVGrpc.getDeleteRangeMethod(), keyValues.deleteRange().toBuilder());
            case 7 -> {
                ByteString key = keyValues.key();
                ByteString end = keyValues.rangeEnd(key);
                add(
                        user,
                        WatchGrpc.getWatchMethod(),
                        WatchRequest.newBuilder()
                                .setCreateRequest(WatchCreateRequest.newBuilder()
                                        .setKey(key)
                                        .setRangeEnd(end.equals(Requests.ZERO) ? ByteString.EMPTY : end)));
            }
            default -> add(user, KVGrpc.getTxnMethod(), transactions.transaction().toBuilder());
        }
    }

    private void leases(String user) {
        long lease = keyValues.lease();
        switch (random.below(7)) {
            case 0, 1, 2 ->
                add(user, LeaseGrpc.getLeaseGrantMethod(), Requests.grant(random.between(1, 12), 100_000).toBuilder());
            case 3 ->
                add(
                        user,
                        LeaseGrpc.getLeaseRevokeMethod(),
                        LeaseRevokeRequest.newBuilder().setID(lease));
            case 4 ->
                add(
                        user,
                        LeaseGrpc.getLeaseKeepAliveMethod(),
                        LeaseKeepAliveRequest.newBuilder().setID(lease));
            case 5 ->
                add(
                        user,
                        LeaseGrpc.getLeaseTimeToLiveMethod(),
                        LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(random.chance(70)));
            default -> add(user, LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.newBuilder());
        }
    }

    /** Each name is new, so nothing waits. */
    private void recipes(String user) {
        ByteString name = Requests.bytes(random.pick("a", "b", "c", "d", "e") + "/queue" + names++);
        long lease = random.between(1, 12);
        if (random.chance(5)) {
            add(
                    ROOT,
                    ElectionGrpc.getProclaimMethod(),
                    ProclaimRequest.newBuilder()
                            .setLeader(LeaderKey.newBuilder().setLease(lease)));
            add(
                    ROOT,
                    ElectionGrpc.getResignMethod(),
                    ResignRequest.newBuilder().setLeader(LeaderKey.newBuilder().setLease(lease)));
        } else if (random.chance(50)) {
            add(
                    user,
                    LockGrpc.getLockMethod(),
                    LockRequest.newBuilder().setName(name).setLease(lease));
        } else {
            add(
                    user,
                    ElectionGrpc.getCampaignMethod(),
                    CampaignRequest.newBuilder().setName(name).setLease(lease));
        }
    }

    private void operations(String user) {
        String other = user.equals(ROOT) ? NOBODY : user;
        switch (random.below(10)) {
            case 0 -> add(user, KVGrpc.getCompactMethod(), keyValues.compaction().toBuilder());
            case 1 -> add(user, ClusterGrpc.getMemberListMethod(), MemberListRequest.newBuilder());
            case 2 -> add(user, MaintenanceGrpc.getStatusMethod(), StatusRequest.newBuilder());
            case 3 ->
                add(
                        user,
                        MaintenanceGrpc.getAlarmMethod(),
                        AlarmRequest.newBuilder().setActionValue(random.pick(0, 2)));
            case 4 -> add(other, MaintenanceGrpc.getHashKVMethod(), HashKVRequest.newBuilder());
            case 5 -> add(other, MaintenanceGrpc.getHashMethod(), HashRequest.newBuilder());
            case 6 -> add(other, MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.newBuilder());
            case 7 -> add(other, MaintenanceGrpc.getDefragmentMethod(), DefragmentRequest.newBuilder());
            case 8 ->
                add(
                        user,
                        MaintenanceGrpc.getMoveLeaderMethod(),
                        MoveLeaderRequest.newBuilder().setTargetID(1));
            default ->
                add(
                        user,
                        ClusterGrpc.getMemberRemoveMethod(),
                        MemberRemoveRequest.newBuilder().setID(1));
        }
    }

    private void users(String by) {
        String user = random.chance(8) ? random.pick("unknown", ROOT) : random.pick(USERS);
        String role = random.chance(8) ? random.pick("unknown", "") : random.pick(ROLES);
        List<String> range = random.pick(RANGES);
        switch (random.below(20)) {
            case 0, 1, 2, 3, 4, 5 -> grantPermission(by, role);
            case 6, 7, 8, 9 -> grantRole(by, user, role);
            case 10, 11 ->
                add(
                        by,
                        AuthGrpc.getRoleRevokePermissionMethod(),
                        AuthRoleRevokePermissionRequest.newBuilder()
                                .setRole(role)
                                .setKey(Requests.bytes(range.get(0)))
                                .setRangeEnd(Requests.bytes(range.get(1))));
            case 12, 13 ->
                add(
                        by,
                        AuthGrpc.getUserRevokeRoleMethod(),
                        AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(user.equals(ROOT) ? ROOT : role));
            case 14 ->
                add(
                        by,
                        AuthGrpc.getRoleAddMethod(),
                        AuthRoleAddRequest.newBuilder().setName(role));
            case 15 ->
                add(
                        random.pick(by, random.pick(USERS)),
                        AuthGrpc.getUserGetMethod(),
                        AuthUserGetRequest.newBuilder().setName(user));
            case 16 ->
                add(
                        random.pick(by, random.pick(USERS)),
                        AuthGrpc.getRoleGetMethod(),
                        AuthRoleGetRequest.newBuilder().setRole(role));
            default -> rareChanges(by, user, role);
        }
    }

    private void rareChanges(String by, String user, String role) {
        switch (random.below(10)) {
            case 0 ->
                add(
                        by,
                        AuthGrpc.getUserDeleteMethod(),
                        AuthUserDeleteRequest.newBuilder().setName(user));
            case 1 ->
                add(
                        by,
                        AuthGrpc.getRoleDeleteMethod(),
                        AuthRoleDeleteRequest.newBuilder().setRole(random.pick(role, ROOT)));
            case 2 ->
                add(
                        by,
                        AuthGrpc.getUserChangePasswordMethod(),
                        AuthUserChangePasswordRequest.newBuilder()
                                .setName(user.equals(ROOT) ? "" : user)
                                .setPassword(user));
            case 3 -> add(by, AuthGrpc.getUserListMethod(), AuthUserListRequest.newBuilder());
            case 4 -> add(by, AuthGrpc.getRoleListMethod(), AuthRoleListRequest.newBuilder());
            case 5 -> addUser(by, random.pick(user, ""));
            case 6 ->
                add(
                        by,
                        AuthGrpc.getRoleGrantPermissionMethod(),
                        AuthRoleGrantPermissionRequest.newBuilder().setName(role));
            case 7 -> {
                add(by, AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.newBuilder());
                leases(FORGER);
                enable();
            }
            default -> add(by, AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.newBuilder());
        }
    }

    private void enable() {
        add(ROOT, AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.newBuilder());
        logIn(ROOT);
    }

    /** Everybody's password is their name. */
    private void addUser(String by, String user) {
        add(
                by,
                AuthGrpc.getUserAddMethod(),
                AuthUserAddRequest.newBuilder().setName(user).setPassword(user));
    }

    private void logIn(String user) {
        add(
                NOBODY,
                AuthGrpc.getAuthenticateMethod(),
                AuthenticateRequest.newBuilder().setName(user).setPassword(user));
    }

    private void grantRole(String by, String user, String role) {
        add(
                by,
                AuthGrpc.getUserGrantRoleMethod(),
                AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role));
    }

    private void grantPermission(String by, String role) {
        List<String> range = random.pick(RANGES);
        add(
                by,
                AuthGrpc.getRoleGrantPermissionMethod(),
                AuthRoleGrantPermissionRequest.newBuilder()
                        .setName(role)
                        .setPerm(Permission.newBuilder()
                                .setPermTypeValue(random.pick(0, 1, 2, 2))
                                .setKey(Requests.bytes(range.get(0)))
                                .setRangeEnd(Requests.bytes(range.get(1)))));
    }
}
