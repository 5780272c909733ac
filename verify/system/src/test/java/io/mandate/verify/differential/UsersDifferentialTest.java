package io.mandate.verify.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.etcdapi.AuthStatusRequest;
import io.mandate.etcdapi.StatusRequest;
import io.mandate.verify.differential.source.RequestsOfUsers;
import io.mandate.verify.differential.source.RequestsOfUsers.Call;
import io.mandate.verify.differential.step.Step;
import io.mandate.verify.differential.step.StepAnswer;
import io.mandate.verify.differential.step.UnaryCall;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ServerBinary;
import io.mandate.verify.process.TestedServer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends the same requests of users to a real etcd and to Mandate, over gRPC and through their JSON gateways. */
@Tag("servers")
@Tag("rehearsal")
@Tag("reference-etcd")
class UsersDifferentialTest {
    private static final int DIFFERENCES_MAX = 10;

    @TempDir
    private Path directory;

    @ParameterizedTest(name = "over JSON: {0}")
    @ValueSource(booleans = {false, true})
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void usersGetEtcdsAnswers(boolean overJson) throws Exception {
        compare(overJson, overJson ? 2 : 1, 1_500);
    }

    @ParameterizedTest(name = "over JSON: {0}")
    @ValueSource(booleans = {false, true})
    @Tag("long")
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void usersGetEtcdsAnswersForLong(boolean overJson) throws Exception {
        compare(overJson, Long.getLong("differential.seed", System.nanoTime()), 20_000);
    }

    private ProcessCluster start(ServerBinary server) {
        return ProcessCluster.of(server, 1, directory, "--bcrypt-cost=4").start();
    }

    private void compare(boolean overJson, long seed, int requests) throws Exception {
        List<String> differences = new ArrayList<>();
        Map<String, Integer> outcomes = new TreeMap<>();
        try (ProcessCluster etcd = start(TestedServer.etcd());
                ProcessCluster mandate = start(TestedServer.mandate())) {
            UsersClient left = new UsersClient(etcd.node(0), overJson);
            UsersClient right = new UsersClient(mandate.node(0), overJson);
            RequestsOfUsers source = new RequestsOfUsers(seed);
            for (int i = 0; i < requests && differences.size() < DIFFERENCES_MAX; i++) {
                Call call = source.next();
                StepAnswer expected = left.call(call);
                StepAnswer actual = right.call(call);
                source.observe(call, expected);
                Optional<String> outcome =
                        expected.isFromServer() && expected.equals(actual) && left.httpStatus() == right.httpStatus()
                                ? Optional.of(expected.outcome())
                                : deliberate(call, expected, actual);
                outcome.ifPresent(known -> outcomes.merge(known, 1, Integer::sum));
                if (outcome.isEmpty()) {
                    differences.add("%d: %s by '%s' {%s}%n etcd %d %s%n here %d %s%n"
                            .formatted(
                                    i,
                                    call.method().getBareMethodName(),
                                    call.user(),
                                    StepAnswer.print(call.request()),
                                    left.httpStatus(),
                                    expected,
                                    right.httpStatus(),
                                    actual));
                }
            }
        }
        System.out.printf("seed %d, over JSON %s: %d differences; %s%n", seed, overJson, differences.size(), outcomes);
        assertThat(differences).as("seed %d", seed).isEmpty();
        assertThat(outcomes.get("OK")).isGreaterThan(requests / 4);
        assertThat(outcomes.get("PERMISSION_DENIED etcdserver: permission denied"))
                .isGreaterThan(requests / 20);
    }

    /** etcd 3.6 tells every user the status, and 3.7 tells anybody whether authentication is enabled. */
    private static boolean isAnsweredByLaterEtcd(Call call, StepAnswer refusal) {
        boolean isNotRoot = refusal.text().endsWith("permission denied");
        return call.request() instanceof AuthStatusRequest
                ? isNotRoot || refusal.text().endsWith("user name is empty")
                : isNotRoot && call.request() instanceof StatusRequest;
    }

    private static Optional<String> deliberate(Call call, StepAnswer expected, StepAnswer actual) {
        if (actual.isOk() && isAnsweredByLaterEtcd(call, expected)) {
            return Optional.of("deliberate status-without-root");
        }
        return Stream.of(UnaryCall.values())
                .filter(unary -> unary.method().equals(call.method()))
                .flatMap(unary -> DeliberateDifference.ALL.stream()
                        .filter(known ->
                                known.matcher().matches(new Step.Call(unary, call.request()), expected, actual)))
                .map(known -> "deliberate " + known.id())
                .findFirst();
    }
}
