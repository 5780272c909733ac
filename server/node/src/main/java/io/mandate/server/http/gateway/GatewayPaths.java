package io.mandate.server.http.gateway;

import io.grpc.MethodDescriptor;
import io.mandate.etcdapi.AuthGrpc;
import io.mandate.etcdapi.ClusterGrpc;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.etcdapi.MaintenanceGrpc;
import io.mandate.etcdapi.WatchGrpc;
import io.mandate.etcdapi.console.ConsoleGrpc;
import io.mandate.etcdapi.election.ElectionGrpc;
import io.mandate.etcdapi.lock.LockGrpc;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The paths of etcd's JSON gateway. */
public final class GatewayPaths {
    private static final Pattern PREFIX =
            Pattern.compile("/v3(?:beta|alpha)?/(?:kv/(?=lease/(?:revoke|timetolive|leases)))?(.*)");

    /** The methods by their paths after {@code /v3/}. */
    public static final Map<String, MethodDescriptor<?, ?>> METHODS = Map.ofEntries(
            Map.entry("kv/range", KVGrpc.getRangeMethod()),
            Map.entry("kv/rangestream", KVGrpc.getRangeStreamMethod()),
            Map.entry("kv/put", KVGrpc.getPutMethod()),
            Map.entry("kv/deleterange", KVGrpc.getDeleteRangeMethod()),
            Map.entry("kv/txn", KVGrpc.getTxnMethod()),
            Map.entry("kv/compaction", KVGrpc.getCompactMethod()),
            Map.entry("watch", WatchGrpc.getWatchMethod()),
            Map.entry("lease/grant", LeaseGrpc.getLeaseGrantMethod()),
            Map.entry("lease/revoke", LeaseGrpc.getLeaseRevokeMethod()),
            Map.entry("lease/keepalive", LeaseGrpc.getLeaseKeepAliveMethod()),
            Map.entry("lease/timetolive", LeaseGrpc.getLeaseTimeToLiveMethod()),
            Map.entry("lease/leases", LeaseGrpc.getLeaseLeasesMethod()),
            Map.entry("cluster/member/add", ClusterGrpc.getMemberAddMethod()),
            Map.entry("cluster/member/remove", ClusterGrpc.getMemberRemoveMethod()),
            Map.entry("cluster/member/update", ClusterGrpc.getMemberUpdateMethod()),
            Map.entry("cluster/member/list", ClusterGrpc.getMemberListMethod()),
            Map.entry("cluster/member/promote", ClusterGrpc.getMemberPromoteMethod()),
            Map.entry("maintenance/alarm", MaintenanceGrpc.getAlarmMethod()),
            Map.entry("maintenance/status", MaintenanceGrpc.getStatusMethod()),
            Map.entry("maintenance/defragment", MaintenanceGrpc.getDefragmentMethod()),
            Map.entry("maintenance/hash", MaintenanceGrpc.getHashMethod()),
            Map.entry("maintenance/hashkv", MaintenanceGrpc.getHashKVMethod()),
            Map.entry("maintenance/snapshot", MaintenanceGrpc.getSnapshotMethod()),
            Map.entry("maintenance/transfer-leadership", MaintenanceGrpc.getMoveLeaderMethod()),
            Map.entry("maintenance/downgrade", MaintenanceGrpc.getDowngradeMethod()),
            Map.entry("auth/enable", AuthGrpc.getAuthEnableMethod()),
            Map.entry("auth/disable", AuthGrpc.getAuthDisableMethod()),
            Map.entry("auth/status", AuthGrpc.getAuthStatusMethod()),
            Map.entry("auth/authenticate", AuthGrpc.getAuthenticateMethod()),
            Map.entry("auth/user/add", AuthGrpc.getUserAddMethod()),
            Map.entry("auth/user/get", AuthGrpc.getUserGetMethod()),
            Map.entry("auth/user/list", AuthGrpc.getUserListMethod()),
            Map.entry("auth/user/delete", AuthGrpc.getUserDeleteMethod()),
            Map.entry("auth/user/changepw", AuthGrpc.getUserChangePasswordMethod()),
            Map.entry("auth/user/grant", AuthGrpc.getUserGrantRoleMethod()),
            Map.entry("auth/user/revoke", AuthGrpc.getUserRevokeRoleMethod()),
            Map.entry("auth/role/add", AuthGrpc.getRoleAddMethod()),
            Map.entry("auth/role/get", AuthGrpc.getRoleGetMethod()),
            Map.entry("auth/role/list", AuthGrpc.getRoleListMethod()),
            Map.entry("auth/role/delete", AuthGrpc.getRoleDeleteMethod()),
            Map.entry("auth/role/grant", AuthGrpc.getRoleGrantPermissionMethod()),
            Map.entry("auth/role/revoke", AuthGrpc.getRoleRevokePermissionMethod()),
            Map.entry("election/campaign", ElectionGrpc.getCampaignMethod()),
            Map.entry("election/proclaim", ElectionGrpc.getProclaimMethod()),
            Map.entry("election/leader", ElectionGrpc.getLeaderMethod()),
            Map.entry("election/observe", ElectionGrpc.getObserveMethod()),
            Map.entry("election/resign", ElectionGrpc.getResignMethod()),
            Map.entry("lock/lock", LockGrpc.getLockMethod()),
            Map.entry("lock/unlock", LockGrpc.getUnlockMethod()),
            Map.entry("mandate/console", ConsoleGrpc.getObserveMethod()),
            Map.entry("mandate/job", ConsoleGrpc.getSteerJobMethod()),
            Map.entry("mandate/logout", ConsoleGrpc.getLogOutMethod()));

    private GatewayPaths() {}

    /**
     * The full name of the gRPC method at a path; empty if there is none. The paths of older etcd versions, such as
     * {@code /v3beta/}, are accepted too.
     */
    static Optional<String> methodAt(String path) {
        Matcher rest = PREFIX.matcher(path);
        return Optional.ofNullable(rest.matches() ? METHODS.get(rest.group(1)) : null)
                .map(MethodDescriptor::getFullMethodName);
    }
}
