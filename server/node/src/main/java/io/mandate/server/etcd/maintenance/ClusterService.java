package io.mandate.server.etcd.maintenance;

import io.grpc.stub.StreamObserver;
import io.mandate.etcdapi.ClusterGrpc;
import io.mandate.etcdapi.Member;
import io.mandate.etcdapi.MemberAddRequest;
import io.mandate.etcdapi.MemberAddResponse;
import io.mandate.etcdapi.MemberListRequest;
import io.mandate.etcdapi.MemberListResponse;
import io.mandate.etcdapi.MemberPromoteRequest;
import io.mandate.etcdapi.MemberPromoteResponse;
import io.mandate.etcdapi.MemberRemoveRequest;
import io.mandate.etcdapi.MemberRemoveResponse;
import io.mandate.etcdapi.MemberUpdateRequest;
import io.mandate.etcdapi.MemberUpdateResponse;
import io.mandate.etcdapi.ResponseHeader;
import io.mandate.server.etcd.call.AccessControl;
import io.mandate.server.etcd.call.EtcdErrors;
import io.mandate.server.etcd.call.Headers;
import io.mandate.server.etcd.call.Requirement;
import io.mandate.server.etcd.call.UnaryResponses;
import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.MemberRequest;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.MembershipService;
import io.mandate.server.raft.Replica;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The Cluster service: lists and changes the members. They are the same for all groups; their names and client URLs are
 * those that they have published in group 0.
 */
public final class ClusterService extends ClusterGrpc.ClusterImplBase {
    private final Replica groupZero;
    private final MembershipService members;
    private final AccessControl access;
    private final Headers headers;

    /**
     * Creates the service.
     *
     * @param groupZero the replica of group 0, whichever group this service belongs to
     */
    public ClusterService(Replica groupZero, MembershipService members, AccessControl access, Headers headers) {
        this.groupZero = groupZero;
        this.members = members;
        this.access = access;
        this.headers = headers;
    }

    private ResponseHeader header() {
        return headers.at(0);
    }

    /** Translates members; one that has never started has neither a name nor client URLs. */
    private List<Member> wire(Members listed) {
        Map<Long, io.mandate.keyspace.api.Member> published = groupZero.keyspace().members().stream()
                .collect(Collectors.toMap(io.mandate.keyspace.api.Member::id, Function.identity()));
        return listed.list().stream()
                .map(member -> wire(member, published.get(member.id())))
                .toList();
    }

    private static Member wire(ClusterMember member, io.mandate.keyspace.api.@Nullable Member published) {
        Member.Builder translated = Member.newBuilder()
                .setID(member.id())
                .addPeerURLs(member.peerUrl())
                .setIsLearner(!member.voter());
        if (published != null) {
            translated.setName(published.name()).addAllClientURLs(published.clientUrls());
        }
        return translated.build();
    }

    @Override
    public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> responses) {
        CompletableFuture<Void> ready = access.caller(groupZero)
                .authorizeLocally(Requirement.ANY_USER)
                .thenCompose(version ->
                        request.getLinearizable() ? groupZero.readBarrier() : CompletableFuture.completedFuture(null));
        UnaryResponses.send(
                ready,
                responses,
                read -> MemberListResponse.newBuilder()
                        .setHeader(header())
                        .addAllMembers(wire(members.members()))
                        .build());
    }

    @Override
    public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> responses) {
        CompletableFuture<MemberRequest> change = asRoot().thenCompose(version -> onlyUrl(request.getPeerURLsList()))
                .thenApply(url -> MemberRequest.add(url, request.getIsLearner()));
        UnaryResponses.send(change.thenCompose(this::changeList), responses, changed -> {
            long id = change.join().id();
            List<Member> all = wire(changed);
            return MemberAddResponse.newBuilder()
                    .setHeader(header())
                    .setMember(all.stream()
                            .filter(member -> member.getID() == id)
                            .findFirst()
                            .orElseThrow())
                    .addAllMembers(all)
                    .build();
        });
    }

    @Override
    public void memberRemove(MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> responses) {
        UnaryResponses.send(
                changeVoters(MemberRequest.remove(request.getID())),
                responses,
                changed -> MemberRemoveResponse.newBuilder()
                        .setHeader(header())
                        .addAllMembers(wire(changed))
                        .build());
    }

    @Override
    public void memberUpdate(MemberUpdateRequest request, StreamObserver<MemberUpdateResponse> responses) {
        CompletableFuture<Members> change = asRoot().thenCompose(version -> onlyUrl(request.getPeerURLsList()))
                .thenCompose(url -> changeList(MemberRequest.update(request.getID(), url)));
        UnaryResponses.send(
                change,
                responses,
                changed -> MemberUpdateResponse.newBuilder()
                        .setHeader(header())
                        .addAllMembers(wire(changed))
                        .build());
    }

    @Override
    public void memberPromote(MemberPromoteRequest request, StreamObserver<MemberPromoteResponse> responses) {
        UnaryResponses.send(
                changeVoters(MemberRequest.promote(request.getID())),
                responses,
                changed -> MemberPromoteResponse.newBuilder()
                        .setHeader(header())
                        .addAllMembers(wire(changed))
                        .build());
    }

    /** Waits until this node lists the change too. The change is made, so it is reported even if that wait fails. */
    private CompletableFuture<Members> changeList(MemberRequest request) {
        return members.change(request)
                .thenCompose(decided -> groupZero.readBarrier().handle((caughtUp, failure) -> decided));
    }

    /**
     * Makes a change of the voters, and waits until every group has committed it. An operator may stop a node right
     * after the response, so every group must count its majority among the new voters by then.
     */
    private CompletableFuture<Members> changeVoters(MemberRequest request) {
        return asRoot().thenCompose(version -> members.change(request))
                .thenCompose(decided -> members.inForce(request.id(), decided));
    }

    /**
     * Returns the single peer URL of a request. It fails unless there is exactly one, which is valid, has the scheme
     * that all members use, and is not a wildcard address.
     */
    private CompletableFuture<String> onlyUrl(List<String> urls) {
        if (urls.size() != 1
                || !ClusterMember.isPeerUrl(urls.get(0))
                || !urls.get(0).startsWith(members.peerScheme() + ":")) {
            return CompletableFuture.failedFuture(EtcdErrors.PEER_URLS_INVALID.asRuntimeException());
        }
        return ClusterMember.isAnyAddress(urls.get(0))
                ? CompletableFuture.failedFuture(EtcdErrors.PEER_URL_OF_ANY_ADDRESS.asRuntimeException())
                : CompletableFuture.completedFuture(urls.get(0));
    }

    private CompletableFuture<Long> asRoot() {
        return access.caller(groupZero).authorizeLatest(Requirement.ROOT);
    }
}
