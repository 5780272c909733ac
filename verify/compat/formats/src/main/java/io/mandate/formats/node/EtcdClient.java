package io.mandate.formats.node;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.mandate.etcdapi.AuthGrpc;
import io.mandate.etcdapi.AuthenticateRequest;
import io.mandate.etcdapi.ClusterGrpc;
import io.mandate.etcdapi.DeleteRangeRequest;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.LeaseGrantRequest;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.etcdapi.LeaseRevokeRequest;
import io.mandate.etcdapi.LeaseTimeToLiveRequest;
import io.mandate.etcdapi.MaintenanceGrpc;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RangeResponse;
import io.mandate.etcdapi.TxnRequest;

/**
 * The etcd API of one group of a node.
 *
 * @param token the auth token; empty before a login
 */
public record EtcdClient(Channel node, int group, String token) {
    public static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    public static String password(String user) {
        return "password of " + user;
    }

    public EtcdClient inGroup(int other) {
        return new EtcdClient(node, other, token);
    }

    public EtcdClient as(String user) {
        AuthenticateRequest login = AuthenticateRequest.newBuilder()
                .setName(user)
                .setPassword(password(user))
                .build();
        return new EtcdClient(
                node,
                group,
                new EtcdClient(node, 0, "").auth().authenticate(login).getToken());
    }

    /** The node applies a request with the same lease and number only once. */
    public EtcdClient withRequestId(long lease, int number) {
        return new EtcdClient(with(node, "mandate-request-id", Long.toHexString(lease) + "/" + number), group, token);
    }

    /** Lets the revision leap above a number. */
    public void raiseRevisionAbove(long revision) {
        new EtcdClient(with(node, "mandate-revision-above", Long.toString(revision)), group, token)
                .kv()
                .txn(TxnRequest.getDefaultInstance());
    }

    private static Channel with(Channel channel, String header, String value) {
        Metadata metadata = new Metadata();
        metadata.put(Metadata.Key.of(header, Metadata.ASCII_STRING_MARSHALLER), value);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(metadata));
    }

    Channel channel() {
        Channel ofGroup = with(node, "mandate-group", Integer.toString(group));
        return token.isEmpty() ? ofGroup : with(ofGroup, "token", token);
    }

    public KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(channel());
    }

    public LeaseGrpc.LeaseBlockingStub leases() {
        return LeaseGrpc.newBlockingStub(channel());
    }

    public AuthGrpc.AuthBlockingStub auth() {
        return AuthGrpc.newBlockingStub(channel());
    }

    public ClusterGrpc.ClusterBlockingStub cluster() {
        return ClusterGrpc.newBlockingStub(channel());
    }

    public MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
        return MaintenanceGrpc.newBlockingStub(channel());
    }

    /** Returns the revision of the write. */
    public long put(String key, String value, long lease) {
        return kv().put(putOf(key, value, lease)).getHeader().getRevision();
    }

    static PutRequest putOf(String key, String value, long lease) {
        return PutRequest.newBuilder()
                .setKey(bytes(key))
                .setValue(bytes(value))
                .setLease(lease)
                .build();
    }

    public void delete(String key) {
        kv().deleteRange(DeleteRangeRequest.newBuilder().setKey(bytes(key)).build());
    }

    public RangeResponse get(String key) {
        return kv().range(RangeRequest.newBuilder().setKey(bytes(key)).build());
    }

    public RangeResponse all() {
        return kv().range(RangeRequest.newBuilder()
                .setKey(bytes("\0"))
                .setRangeEnd(bytes("\0"))
                .build());
    }

    public void grant(long lease, long ttlSeconds) {
        leases().leaseGrant(LeaseGrantRequest.newBuilder()
                .setID(lease)
                .setTTL(ttlSeconds)
                .build());
    }

    public long remainingSeconds(long lease) {
        return leases().leaseTimeToLive(
                        LeaseTimeToLiveRequest.newBuilder().setID(lease).build())
                .getTTL();
    }

    public void revoke(long lease) {
        leases().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
    }
}
