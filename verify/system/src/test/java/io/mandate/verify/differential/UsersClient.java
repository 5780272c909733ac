package io.mandate.verify.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.mandate.etcdapi.AuthenticateRequest;
import io.mandate.etcdapi.AuthenticateResponse;
import io.mandate.etcdapi.WatchResponse;
import io.mandate.server.http.gateway.GatewayPaths;
import io.mandate.verify.differential.server.Normalizer;
import io.mandate.verify.differential.source.RequestsOfUsers;
import io.mandate.verify.differential.source.RequestsOfUsers.Call;
import io.mandate.verify.differential.step.StepAnswer;
import io.mandate.verify.process.ClusterNode;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Makes the calls of users to one node, over gRPC or as JSON, and keeps their tokens. */
final class UsersClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final JsonFormat.Printer JSON = JsonFormat.printer().preservingProtoFieldNames();

    private final ClusterNode node;
    private final boolean overJson;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<String, String> tokens = new HashMap<>(Map.of(RequestsOfUsers.NOBODY, ""));
    private int httpStatus;

    UsersClient(ClusterNode node, boolean overJson) {
        this.node = node;
        this.overJson = overJson;
    }

    /** That of the last call; 0 over gRPC. */
    int httpStatus() {
        return httpStatus;
    }

    StepAnswer call(Call call) throws Exception {
        @SuppressWarnings("unchecked") // all are methods of protobuf messages
        MethodDescriptor<Message, Message> method = (MethodDescriptor<Message, Message>) call.method();
        String token = tokens.getOrDefault(call.user(), "forged.1");
        StepAnswer answer;
        try {
            answer = new StepAnswer(
                    Status.Code.OK, "", overJson ? overJson(method, call, token) : overGrpc(method, call, token));
        } catch (StatusException refused) {
            return StepAnswer.of(refused);
        }
        if (answer.messages().get(0) instanceof AuthenticateResponse login) {
            tokens.put(((AuthenticateRequest) call.request()).getName(), login.getToken());
            answer = StepAnswer.of(login.toBuilder().clearToken().build());
        }
        return Normalizer.normalize(answer);
    }

    private static boolean wantsMore(Call call, List<Message> responses) {
        return responses.size() < call.responses()
                && responses.stream()
                        .noneMatch(response -> response instanceof WatchResponse watch && watch.getCanceled());
    }

    private List<Message> overGrpc(MethodDescriptor<Message, Message> method, Call call, String token)
            throws Exception {
        Metadata metadata = new Metadata();
        if (!token.isEmpty()) {
            metadata.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        }
        Channel channel =
                ClientInterceptors.intercept(node.channel(), MetadataUtils.newAttachHeadersInterceptor(metadata));
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT);
        if (method.getType().serverSendsOneMessage()) {
            return List.of(ClientCalls.blockingV2UnaryCall(channel, method, options, call.request()));
        }
        BlockingClientCall<Message, Message> stream =
                ClientCalls.blockingV2ServerStreamingCall(channel, method, options, call.request());
        List<Message> responses = new ArrayList<>();
        while (wantsMore(call, responses)) {
            responses.add(stream.read());
        }
        stream.cancel("enough", null);
        return responses;
    }

    private List<Message> overJson(MethodDescriptor<Message, Message> method, Call call, String token)
            throws Exception {
        String path = GatewayPaths.METHODS.entrySet().stream()
                .filter(known -> known.getValue().equals(method))
                .findFirst()
                .orElseThrow()
                .getKey();
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(node.clientUrl() + "/v3/" + path))
                .timeout(TIMEOUT)
                .POST(HttpRequest.BodyPublishers.ofString(JSON.print(call.request())));
        HttpResponse<InputStream> response = http.send(
                (token.isEmpty() ? request : request.header("Authorization", token)).build(),
                HttpResponse.BodyHandlers.ofInputStream());
        httpStatus = response.statusCode();
        List<Message> responses = new ArrayList<>();
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
            while (wantsMore(call, responses)) {
                JsonObject line = JsonParser.parseString(lines.readLine()).getAsJsonObject();
                responses.add(parse(
                        method,
                        method.getType().serverSendsOneMessage()
                                ? line
                                : line.getAsJsonObject(httpStatus == 200 ? "result" : "error")));
            }
        }
        return responses;
    }

    /** Both servers must write exactly the JSON that the message has here, so equal messages were equal JSON. */
    private Message parse(MethodDescriptor<Message, Message> method, JsonObject json) throws Exception {
        if (httpStatus != 200) {
            throw Status.fromCodeValue(json.get("code").getAsInt())
                    .withDescription(json.get("message").getAsString())
                    .asException();
        }
        Message.Builder message = method.parseResponse(InputStream.nullInputStream()).toBuilder();
        JsonFormat.parser().merge(json.toString(), message);
        assertThat(json).isEqualTo(JsonParser.parseString(JSON.print(message)));
        return message.build();
    }
}
