package io.mandate.server.etcd.console;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.grpc.BindableService;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.mandate.console.view.ElectionView;
import io.mandate.console.view.Fields;
import io.mandate.console.view.JobView;
import io.mandate.console.view.PartitionView;
import io.mandate.console.view.Query;
import io.mandate.console.view.Views;
import io.mandate.etcdapi.console.ConsoleGrpc;
import io.mandate.etcdapi.console.JobRequest;
import io.mandate.etcdapi.console.JobResponse;
import io.mandate.etcdapi.console.LogOutRequest;
import io.mandate.etcdapi.console.LogOutResponse;
import io.mandate.etcdapi.console.View;
import io.mandate.etcdapi.console.ViewRequest;
import io.mandate.server.auth.Tokens;
import io.mandate.server.etcd.call.AccessControl;
import io.mandate.server.etcd.call.Caller;
import io.mandate.server.etcd.call.EtcdErrors;
import io.mandate.server.etcd.call.RequestMetadata;
import io.mandate.server.etcd.call.Requirement;
import io.mandate.server.etcd.call.UnaryResponses;
import io.mandate.server.etcd.call.Writes;
import io.mandate.server.lease.LeaseKeeper;
import io.mandate.server.raft.MembershipService;
import io.mandate.server.raft.NodeReport;
import io.mandate.server.raft.Replica;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;

/**
 * Provides the gRPC service behind a node's web console. It limits the number of open consoles, and builds all their
 * views on one thread of its own, so that they never delay client requests. Thread-safe.
 */
public final class Consoles implements AutoCloseable {
    private static final int OPEN_MAX = 32;

    /**
     * This many of the consoles that may be open at once are reserved for root, so that other users cannot lock root
     * out.
     */
    private static final int KEPT_FOR_ROOT = 4;

    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("console", true));
    private final Semaphore places = new Semaphore(OPEN_MAX);
    private final NodeSection nodes;
    private final AccessControl access;
    private final Tokens tokens;

    public Consoles(
            List<Replica> groups,
            MembershipService members,
            NodeReport.Source reports,
            AccessControl access,
            Tokens tokens) {
        this.nodes = new NodeSection(groups, members, reports);
        this.access = access;
        this.tokens = tokens;
    }

    /** The service of one group. */
    public BindableService service(Replica replica, LeaseKeeper keeper, Writes writes) {
        LatestIndex index = new LatestIndex(replica);
        return new ConsoleGrpc.ConsoleImplBase() {
            @Override
            public void observe(ViewRequest request, StreamObserver<View> views) {
                Caller caller = access.caller(replica);
                Query query = new Query(request.getKey(), request.getName());
                LeaseSection leases = new LeaseSection(replica, keeper);
                Section section = switch (request.getSection()) {
                    case ELECTIONS, UNRECOGNIZED ->
                        (asked, user) -> leases.withTimes(message(
                                ElectionView.of(index.get(), query, new CallerViewer(user), id -> Optional.empty())));
                    case PARTITIONS ->
                        (asked, user) -> CompletableFuture.completedFuture(
                                message(PartitionView.of(index.get(), query, new CallerViewer(user))));
                    case JOBS ->
                        (asked, user) -> CompletableFuture.completedFuture(
                                message(JobView.of(index.get(), query, new CallerViewer(user))));
                    case LEASES -> leases;
                    case KEYS -> new KeySection(replica);
                    case NODES -> nodes;
                };
                ViewStream stream = new ViewStream(
                        caller,
                        request,
                        section,
                        () -> nodes.heading(replica),
                        (ServerCallStreamObserver<View>) views,
                        thread);
                identify(caller)
                        .thenRun(() -> admit(query, caller))
                        .thenCompose(admitted -> stream.run().whenComplete((cancelled, failure) -> places.release()))
                        .whenComplete((cancelled, failure) -> {
                            if (failure != null) {
                                views.onError(EtcdErrors.of(failure).asRuntimeException());
                            }
                        });
            }

            @Override
            public void steerJob(JobRequest request, StreamObserver<JobResponse> responses) {
                UnaryResponses.send(
                        JobActions.steer(new CallerStore(replica, writes, access.caller(replica)), request),
                        responses,
                        status -> JobResponse.getDefaultInstance());
            }

            @Override
            public void logOut(LogOutRequest request, StreamObserver<LogOutResponse> responses) {
                String token =
                        Objects.requireNonNullElse(RequestMetadata.credentials().token(), "");
                UnaryResponses.send(
                        identify(access.caller(replica)).thenCompose(_ -> tokens.revoke(token)),
                        responses,
                        _ -> LogOutResponse.getDefaultInstance());
            }
        };
    }

    /** A caller without a token is judged by this node's own users, so that the login form needs no majority. */
    private static CompletableFuture<Long> identify(Caller caller) {
        return caller.hasToken()
                ? caller.authorizeLocally(Requirement.ANY_USER)
                : CompletableFuture.completedFuture(Requirement.ANY_USER).thenApply(caller::check);
    }

    private static View.Builder message(Fields view) {
        View.Builder message = View.newBuilder();
        try {
            JsonFormat.parser().merge(view.json(), message);
            return message;
        } catch (InvalidProtocolBufferException bug) {
            throw new IllegalStateException("a view differs from console.proto", bug);
        }
    }

    private synchronized void admit(Query request, Caller caller) {
        Views.refusalOf(request).ifPresent(why -> {
            throw Status.INVALID_ARGUMENT.withDescription("mandate: " + why).asRuntimeException();
        });
        int kept = caller.meets(Requirement.ROOT) ? 0 : KEPT_FOR_ROOT;
        if (places.availablePermits() <= kept || !places.tryAcquire()) {
            throw Status.RESOURCE_EXHAUSTED
                    .withDescription("mandate: " + (OPEN_MAX - kept)
                            + " consoles are open at this node: close one, or use another node")
                    .asRuntimeException();
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
