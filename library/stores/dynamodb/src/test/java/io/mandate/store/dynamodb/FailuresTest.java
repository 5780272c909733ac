package io.mandate.store.dynamodb;

import static io.mandate.store.dynamodb.Answers.failure;
import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.store.records.CasStore;
import io.mandate.election.store.records.CasStore.VersionedRecord;
import io.mandate.fixtures.Dynalite;
import io.mandate.store.aws.AwsClient;
import io.mandate.store.aws.AwsFailures;
import io.mandate.store.aws.AwsLocation;
import io.mandate.store.aws.AwsRequests;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.dynamodb.DynamoDbAsyncClient;

/** What a user reads when DynamoDB does not do what it is asked for. */
class FailuresTest {
    private static final DynamoDbOptions OPTIONS = DynamoDbOptions.of("mandate").withTimeout(Duration.ofSeconds(30));

    private static CasStore connect(ScriptedServer server) {
        return new DynamoDbRecords(
                DynamoDbStore.client(new AwsLocation("eu-central-1", Dynalite.url(server.address()))), OPTIONS);
    }

    private static String failureOfWrite(ScriptedServer server) {
        try (server;
                CasStore store = connect(server)) {
            return failure(store.compareAndSet("keys/1", "", "content", "a test"));
        }
    }

    @Test
    void aMissingPermissionIsNamed() throws Exception {
        String message = failureOfWrite(new ScriptedServer()
                .refuse("PutItem", "AccessDeniedException", "User x is not authorized to perform: dynamodb:PutItem"));

        assertThat(message)
                .isEqualTo("DynamoDB table mandate did not write an item: AccessDeniedException (User x is not"
                        + " authorized to perform: dynamodb:PutItem); allow dynamodb:DescribeTable,"
                        + " dynamodb:BatchGetItem and dynamodb:PutItem on arn:aws:dynamodb:*:*:table/mandate in the IAM"
                        + " policy of this process");
    }

    @Test
    void wrongCredentialsAreNamed() throws Exception {
        assertThat(failureOfWrite(new ScriptedServer()
                        .refuse("PutItem", "ExpiredTokenException", "The security token is expired")))
                .contains("ExpiredTokenException (The security token is expired); correct the credentials");
    }

    @Test
    void tooLittleCapacityIsNamed() throws Exception {
        assertThat(failureOfWrite(new ScriptedServer()
                        .refuse("PutItem", "ProvisionedThroughputExceededException", "The level was exceeded")))
                .contains("bill the table by request, or provision more capacity");
    }

    @Test
    void aFailureOfTheServerLeavesOpenWhetherTheWriteTookEffect() throws Exception {
        assertThat(failureOfWrite(new ScriptedServer().answer("PutItem", 500, "{}")))
                .contains("did not write an item");
    }

    @Test
    void aTableWithReplicasIsRefused() throws Exception {
        assertThat(failureOfWrite(new ScriptedServer(", \"Replicas\": [{\"RegionName\": \"us-east-1\"}]")))
                .contains("has replicas in [us-east-1]", "use a table in one region");
    }

    /** Two answers: the first lacks one of the records. */
    @Test
    void recordsThatWereLeftOutAreReadAgain() throws Exception {
        String answer = """
                {"Responses": {"mandate": [
                    {"name": {"S": "%s"}, "version": {"S": "v"}, "content": {"S": "of %1$s"}}]},
                  "UnprocessedKeys": {%s}}""";
        String left = """
                "mandate": {"Keys": [{"name": {"S": "keys/1"}}], "ConsistentRead": true}""";
        try (ScriptedServer server = new ScriptedServer()
                        .answer("BatchGetItem", 200, answer.formatted("keys/2", left))
                        .answer("BatchGetItem", 200, answer.formatted("keys/1", ""));
                CasStore store = connect(server)) {
            assertThat(store.readAll(List.of("keys/1", "keys/2", "keys/3"))
                            .toCompletableFuture()
                            .join())
                    .extracting(VersionedRecord::content)
                    .containsExactly("of keys/1", "of keys/2", "");
        }
    }

    @Test
    void aTableThatAnswersNothingAtAllIsNotAskedForEver() throws Exception {
        try (ScriptedServer server = new ScriptedServer().answer("BatchGetItem", 200, """
                        {"Responses": {}, "UnprocessedKeys":
                          {"mandate": {"Keys": [{"name": {"S": "keys/1"}}], "ConsistentRead": true}}}""");
                CasStore store = connect(server)) {
            assertThat(failure(store.read("keys/1"))).contains("has read none of 1 items: bill it by request");
        }
    }

    @Test
    void aSilentServerIsNotWaitedForEver() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                CasStore store = new DynamoDbRecords(
                        DynamoDbStore.client(
                                new AwsLocation("eu-central-1", "http://127.0.0.1:" + silent.getLocalPort())),
                        OPTIONS.withTimeout(Duration.ofMillis(500)))) {
            assertThat(failure(store.read("keys/1"))).contains("did not describe the table: no answer within 500 ms");
        }
    }

    @Test
    void aTableThatGetsReplicasLaterIsRefusedFromThenOn() throws Exception {
        AtomicLong nanos = new AtomicLong();
        try (ScriptedServer server =
                        new ScriptedServer().describe(", \"Replicas\": [{\"RegionName\": \"us-east-1\"}]");
                DynamoDbAsyncClient client = Clients.ofApplication(server.address());
                AwsRequests<DynamoDbAsyncClient> requests = new AwsRequests<>(
                        "test",
                        AwsClient.of(client),
                        new AwsFailures("table", "DynamoDB", OPTIONS.timeout(), code -> ""))) {
            Table table = new Table(requests, OPTIONS, nanos::get);
            assertThat(table.ready().join()).isTrue();

            nanos.addAndGet(Table.RECHECK_NANOS);

            eventually(
                    "the refusal",
                    () -> table.ready()
                            .handle((ready, refused) -> refused != null)
                            .join());
            assertThat(failure(table.ready())).contains("has replicas in [us-east-1]");
        }
    }

    @Test
    void anItemOfAGlobalTableOfTheOldVersionIsRefused() throws Exception {
        try (ScriptedServer server = new ScriptedServer().answer("BatchGetItem", 200, """
                        {"Responses": {"mandate": [{"name": {"S": "keys/1"}, "version": {"S": "v"},
                          "content": {"S": "c"}, "aws:rep:updateregion": {"S": "us-east-1"}}]}}""");
                CasStore store = connect(server)) {
            assertThat(failure(store.read("keys/1"))).contains("of a global table", "use a table in one region");
        }
    }
}
