package io.mandate.server.etcd.lease;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.mandate.etcdapi.LeaseGrantRequest;
import io.mandate.etcdapi.LeaseGrantResponse;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.etcdapi.LeaseKeepAliveRequest;
import io.mandate.etcdapi.LeaseKeepAliveResponse;
import io.mandate.etcdapi.LeaseLeasesRequest;
import io.mandate.etcdapi.LeaseLeasesResponse;
import io.mandate.etcdapi.LeaseRevokeRequest;
import io.mandate.etcdapi.LeaseRevokeResponse;
import io.mandate.etcdapi.LeaseTimeToLiveRequest;
import io.mandate.etcdapi.LeaseTimeToLiveResponse;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.server.etcd.call.AccessControl;
import io.mandate.server.etcd.call.AnswerRoom;
import io.mandate.server.etcd.call.Caller;
import io.mandate.server.etcd.call.ConnectionBinding;
import io.mandate.server.etcd.call.EtcdErrors;
import io.mandate.server.etcd.call.Headers;
import io.mandate.server.etcd.call.LongAnswers;
import io.mandate.server.etcd.call.RequestMetadata;
import io.mandate.server.etcd.call.RequireLeaderStreams;
import io.mandate.server.etcd.call.Requirement;
import io.mandate.server.etcd.call.UnaryResponses;
import io.mandate.server.etcd.call.Writes;
import io.mandate.server.lease.LeaseKeeper;
import io.mandate.server.lease.LeaseTime;
import io.mandate.server.memory.Allowance;
import io.mandate.server.raft.Replica;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongFunction;

/**
 * The Lease service. The API has whole seconds with etcd's bounds; internally, and in Mandate's metadata, times are in
 * milliseconds.
 */
public final class LeaseService extends LeaseGrpc.LeaseImplBase {
    /** etcd's minimum: one and a half of its default election timeout, in whole seconds. */
    private static final long TTL_SECONDS_MIN = 2;

    private static final long TTL_SECONDS_MAX = 9_000_000_000L;

    private final Replica replica;
    private final LeaseKeeper keeper;
    private final AccessControl access;
    private final Headers headers;
    private final Writes writes;
    private final RequireLeaderStreams requireLeaderStreams;
    private final Executor largeReads;
    private final LeaseLists lists;
    private final Allowance renewals;

    /**
     * Creates the service.
     *
     * @param longAnswers has the executor for responses about many keys or leases, which must not delay the node's loop
     */
    public LeaseService(
            Replica replica,
            LeaseKeeper keeper,
            AccessControl access,
            Headers headers,
            Writes writes,
            RequireLeaderStreams requireLeaderStreams,
            AnswerRoom answers,
            LongAnswers longAnswers,
            Allowance renewals) {
        this.renewals = renewals;
        this.replica = replica;
        this.keeper = keeper;
        this.access = access;
        this.headers = headers;
        this.writes = writes;
        this.requireLeaderStreams = requireLeaderStreams;
        this.largeReads = longAnswers.largeReads();
        this.lists = new LeaseLists(replica, answers, longAnswers);
    }

    @Override
    public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> responses) {
        if (Math.max(request.getTTL(), RequestMetadata.leaseTtlMillis().orElse(0) / 1000) > TTL_SECONDS_MAX) {
            UnaryResponses.send(access.caller(replica).authorize(Requirement.ANY_USER), responses, version -> {
                throw EtcdErrors.TTL_TOO_LARGE.asRuntimeException();
            });
            return;
        }
        long leaseId = request.getID() == 0 ? ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE) : request.getID();
        long ttlMillis = RequestMetadata.leaseTtlMillis().orElse(Math.max(request.getTTL(), TTL_SECONDS_MIN) * 1000);
        Request grant = new Request(new Command.LeaseGrant(leaseId, ttlMillis), RequestMetadata.requestId());
        UnaryResponses.send(writes.submit(access.caller(replica), grant), responses, outcome -> {
            Outcome.Granted granted = UnaryResponses.expect(outcome, Outcome.Granted.class);
            return LeaseGrantResponse.newBuilder()
                    .setHeader(headers.at(granted.revision()))
                    .setID(granted.leaseId())
                    .setTTL(ceilSeconds(granted.ttlMillis()))
                    .build();
        });
    }

    private static long ceilSeconds(long millis) {
        return (millis + 999) / 1000;
    }

    @Override
    public void leaseRevoke(LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> responses) {
        Request revoke = new Request(new Command.LeaseRevoke(request.getID()), RequestMetadata.requestId());
        UnaryResponses.send(
                writes.submitDetached(access.caller(replica), revoke),
                responses,
                outcome -> LeaseRevokeResponse.newBuilder()
                        .setHeader(headers.at(UnaryResponses.expect(outcome, Outcome.Done.class)
                                .revision()))
                        .build());
    }

    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(StreamObserver<LeaseKeepAliveResponse> responses) {
        ConnectionBinding binding = RequestMetadata.binding();
        if (binding == null) {
            return openKeepAlives(responses, keeper::renew, () -> {});
        }
        BoundRenewals bound = new BoundRenewals(keeper, binding);
        return openKeepAlives(responses, bound::renew, bound::cancelled);
    }

    private KeepAliveCall openKeepAlives(
            StreamObserver<LeaseKeepAliveResponse> responses,
            LongFunction<CompletableFuture<LeaseTime>> renew,
            Runnable cancelled) {
        Caller caller = access.caller(replica);
        KeepAliveCall call = new KeepAliveCall(
                        (ServerCallStreamObserver<LeaseKeepAliveResponse>) responses,
                        request -> keepAlive(caller, request.getID(), renew),
                        renewals)
                .open(cancelled);
        requireLeaderStreams.add(call);
        return call;
    }

    private CompletableFuture<LeaseKeepAliveResponse> keepAlive(
            Caller caller, long leaseId, LongFunction<CompletableFuture<LeaseTime>> renew) {
        return caller.authorize(Requirement.renewLease(leaseId))
                .thenCompose(version -> renew.apply(leaseId))
                .thenApply(time -> LeaseKeepAliveResponse.newBuilder()
                        .setHeader(headers.now())
                        .setID(leaseId)
                        .setTTL(time.isNotFound() ? 0 : ceilSeconds(time.grantedMillis()))
                        .build());
    }

    @Override
    public void leaseTimeToLive(LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> responses) {
        Caller caller = access.caller(replica);
        CompletableFuture<Object> found = caller.read(Requirement.ANY_USER, () -> timeToLive(caller, request));
        // The permission is checked for the keys in the response, because the lease may have other keys by now.
        LongAnswers.send(
                found.thenCompose(response -> caller.authorize(Requirement.readAll(LeaseLists.keysIn(response)))
                        .thenApply(version -> response)),
                responses);
    }

    private CompletableFuture<Object> timeToLive(Caller caller, LeaseTimeToLiveRequest request) {
        CompletableFuture<LeaseTime> time = keeper.timeToLive(request.getID());
        // The keys are read on this node, which must have caught up with the leader's answer.
        CompletableFuture<LeaseTime> caughtUp = request.getKeys()
                ? time.thenCombine(replica.readBarrier(), (found, read) -> found)
                        .thenApplyAsync(found -> found, largeReads)
                : time;
        return caughtUp.thenCompose(found -> {
            LeaseTimeToLiveResponse.Builder response = LeaseTimeToLiveResponse.newBuilder()
                    .setHeader(headers.now())
                    .setID(request.getID())
                    .setTTL(found.isNotFound() ? -1 : found.remainingMillis() / 1000)
                    .setGrantedTTL(ceilSeconds(found.grantedMillis()));
            return request.getKeys() && !found.isNotFound()
                    ? lists.addKeys(caller, response.build())
                    : CompletableFuture.completedFuture(response.build());
        });
    }

    /**
     * Lists leases in the order of their grants. etcd sorts by the deadlines in the memory of the member that answers;
     * a follower here has none.
     */
    @Override
    public void leaseLeases(LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> responses) {
        Caller caller = access.caller(replica);
        CompletableFuture<Object> listed = caller.read(Requirement.ANY_USER, replica::readBarrier)
                .thenComposeAsync(
                        read -> lists.addLeases(
                                caller,
                                LeaseLeasesResponse.newBuilder()
                                        .setHeader(headers.now())
                                        .build()),
                        largeReads);
        LongAnswers.send(listed, responses);
    }
}
