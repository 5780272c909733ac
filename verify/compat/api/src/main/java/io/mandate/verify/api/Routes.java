package io.mandate.verify.api;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.mandate.etcdapi.WatchCreateRequest;
import io.mandate.etcdapi.WatchRequest;
import io.mandate.etcdapi.election.ElectionGrpc;
import io.mandate.etcdapi.election.LeaderRequest;
import io.mandate.etcdapi.lock.LockRequest;
import io.mandate.formats.node.LocalCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The HTTP routes and gRPC methods that a running node answers. */
final class Routes {
    /** A node does not list its pages. Add a new one here, so that the baseline of the next release has it. */
    private static final List<String> PAGES = List.of(
            "/console",
            "/console/",
            "/health",
            "/livez",
            "/livez/serializable_read",
            "/metrics",
            "/readyz",
            "/readyz/data_corruption",
            "/readyz/linearizable_read",
            "/readyz/non_learner",
            "/readyz/serializable_read",
            "/version");

    /** etcd has served its gateway under each of these, and calls of leases also below kv/. */
    private static final List<String> PREFIXES = List.of("/v3/", "/v3beta/", "/v3alpha/", "/v3/kv/");

    private static final ByteString ELECTION = ByteString.copyFromUtf8("e");

    /** An empty request gets no answer from these. A lock would wait behind the campaign with the same empty name. */
    private static final Map<String, Message> REQUESTS = Map.of(
            "etcdserverpb.Watch/Watch",
            WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ELECTION))
                    .build(),
            ElectionGrpc.getObserveMethod().getFullMethodName(),
            LeaderRequest.newBuilder().setName(ELECTION).build(),
            "v3lockpb.Lock/Lock",
            LockRequest.newBuilder().setName(ByteString.copyFromUtf8("l")).build());

    private Routes() {}

    static Offers of(Build build, Path scratch) throws Exception {
        Offers offers = new Offers();
        try (LocalCluster cluster = LocalCluster.ofOne(scratch)) {
            Http http = new Http(cluster.clientUrl(LocalCluster.ONLY));
            addPages(offers, http);
            addGateway(offers, build, http);
            // The key e/1 gives the election a leader to observe.
            http.post("/v3/kv/put", "{\"key\": \"ZS8x\"}");
            addMethods(offers, build, http.node());
        }
        return offers;
    }

    private static void addPages(Offers offers, Http http) throws IOException, InterruptedException {
        for (String page : PAGES) {
            HttpResponse<String> response = http.get(page);
            // A check that fails is answered with 503, and is served all the same.
            if (response.statusCode() == 200 || response.statusCode() == 503) {
                String type = response.headers().firstValue("Content-Type").orElse("");
                offers.add("HTTP GET", page, type.replaceFirst(";.*", ""));
            }
        }
    }

    /** A path that exists refuses a malformed body with 400, and does nothing. */
    private static void addGateway(Offers offers, Build build, Http http) throws Exception {
        Map<?, ?> routes = (Map<?, ?>)
                build.constant("mandate-server", "GatewayPaths", "METHODS").orElse(Map.of());
        for (Map.Entry<?, ?> route : routes.entrySet()) {
            for (String prefix : PREFIXES) {
                if (http.post(prefix + route.getKey(), "{").statusCode() == 400) {
                    offers.add(
                            "HTTP POST",
                            route.getKey().toString(),
                            "under " + prefix,
                            ((MethodDescriptor<?, ?>) route.getValue()).getFullMethodName());
                }
            }
        }
    }

    private static void addMethods(Offers offers, Build build, URI node) throws Exception {
        ManagedChannel channel = ManagedChannelBuilder.forAddress(node.getHost(), node.getPort())
                .usePlaintext()
                .build();
        try {
            for (ServiceDescriptor service : Messages.services(build).values()) {
                for (MethodDescriptor<?, ?> method : service.getMethods()) {
                    Status status = call(channel, method);
                    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
                        throw new IllegalStateException(
                                method.getFullMethodName() + " did not answer: give it a request in Routes.REQUESTS");
                    }
                    if (status.getCode() != Status.Code.UNIMPLEMENTED) {
                        offers.add("gRPC", method.getFullMethodName());
                    }
                }
            }
        } finally {
            channel.shutdownNow();
        }
    }

    /** The status of the call; OK as soon as it has a response. */
    private static <Q, A> Status call(ManagedChannel channel, MethodDescriptor<Q, A> method) {
        var marshaller = (MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller();
        Message special = REQUESTS.get(method.getFullMethodName());
        Q request = special == null
                ? marshaller.getMessagePrototype()
                : marshaller.getMessageClass().cast(special);
        CompletableFuture<Status> status = new CompletableFuture<>();
        ClientCall<Q, A> call = channel.newCall(
                method, CallOptions.DEFAULT.withDeadlineAfter(LocalCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(A response) {
                        status.complete(Status.OK);
                    }

                    @Override
                    public void onClose(Status closed, Metadata trailers) {
                        status.complete(closed);
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(request);
        if (method.getType().clientSendsOneMessage()) {
            call.halfClose();
        }
        Status answer = status.join();
        call.cancel("answered", null);
        return answer;
    }
}
