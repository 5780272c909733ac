package io.mandate.store.dynamodb;

import static io.mandate.store.dynamodb.Answers.failure;
import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.store.records.CasStore;
import io.mandate.election.store.records.CasStore.VersionedRecord;
import io.mandate.store.aws.AwsClient;
import io.mandate.store.aws.AwsFailures;
import io.mandate.store.aws.AwsRequests;
import io.mandate.testkit.internal.LossyProxy;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.dynamodb.DynamoDbAsyncClient;

/** What a user reads when DynamoDB does not do what it is asked for. */
class FailuresTest {
    private static final DynamoDbOptions OPTIONS = DynamoDbOptions.of("mandate").withTimeout(Duration.ofSeconds(30));

    private static CasStore connect(ScriptedTable server) {
        return Clients.records(server.address(), OPTIONS);
    }

    private static String failureOfWrite(ScriptedTable server) {
        try (server;
                CasStore store = connect(server)) {
            return failure(store.compareAndSet("keys/1", "", "content", "a test"));
        }
    }

    @Test
    void aMissingPermissionIsNamed() throws Exception {
        String message = failureOfWrite(new ScriptedTable()
                .refuse("PutItem", "AccessDeniedException", "User x is not authorized to perform: dynamodb:PutItem"));

        assertThat(message)
                .isEqualTo("DynamoDB table mandate did not write an item: AccessDeniedException (User x is not"
                        + " authorized to perform: dynamodb:PutItem); allow dynamodb:DescribeTable,"
                        + " dynamodb:BatchGetItem and dynamodb:PutItem on arn:aws:dynamodb:*:*:table/mandate in the IAM"
                        + " policy of this process");
    }

    @Test
    void wrongCredentialsAreNamed() throws Exception {
        assertThat(failureOfWrite(new ScriptedTable()
                        .refuse("PutItem", "ExpiredTokenException", "The security token is expired")))
                .contains("ExpiredTokenException (The security token is expired); correct the credentials");
    }

    @ParameterizedTest
    @CsvSource({
        "ProvisionedThroughputExceededException, provision more capacity",
        "ThrottlingException, raise the table's maximum throughput",
        "RequestLimitExceeded, the throughput quota of this account",
        "ResourceNotFoundException, tokens begin again"
    })
    void eachErrorHasItsRemedy(String code, String remedy) throws Exception {
        try (ScriptedTable server =
                        new ScriptedTable().refuse("PutItem", code, "No").refuse("BatchGetItem", code, "No");
                CasStore store = connect(server)) {
            assertThat(failure(store.compareAndSet("keys/1", "", "content", "a test")))
                    .contains(code, remedy);
            assertThat(failure(store.read("keys/1"))).contains(code, remedy);
            assertThat(server.requests("BatchGetItem")).hasSizeLessThanOrEqualTo(4);
        }
    }

    @ParameterizedTest
    @CsvSource({"ProvisionedThroughputExceededException", "RequestLimitExceeded", "ExpiredTokenException"})
    void aWriteThatWasTurnedAwayIsSentAgain(String code) throws Exception {
        try (ScriptedTable server =
                        new ScriptedTable().refuse("PutItem", code, "No").answer("PutItem", 200, "{}");
                CasStore store = connect(server)) {
            assertThat(store.compareAndSet("keys/1", "", "content", "a test")
                            .toCompletableFuture()
                            .join())
                    .isPresent();
        }
    }

    /** The second attempt would be refused if the first has taken effect. */
    @Test
    void aFailureOfTheServerLeavesOpenWhetherTheWriteTookEffect() throws Exception {
        assertThat(failureOfWrite(new ScriptedTable()
                        .answer("PutItem", 500, "{}")
                        .refuse("PutItem", "ConditionalCheckFailedException", "No")))
                .contains("did not write an item: status 500");
    }

    @Test
    void aReadIsRepeatedAfterAFailureOfTheServer() throws Exception {
        try (ScriptedTable server =
                        new ScriptedTable().answer("BatchGetItem", 500, "{}").answer("BatchGetItem", 200, "{}");
                CasStore store = connect(server)) {
            assertThat(store.read("keys/1").toCompletableFuture().join().isAbsent())
                    .isTrue();
        }
    }

    /** DynamoDB's Time to Live deletes only items with a number. */
    @Test
    void allAttributesAreStrings() throws Exception {
        try (ScriptedTable server = new ScriptedTable().answer("PutItem", 200, "{}");
                CasStore store = connect(server)) {
            store.compareAndSet("lease/1", "1", "2", "3").toCompletableFuture().join();

            assertThat(server.requests("PutItem"))
                    .singleElement()
                    .asString()
                    .contains("\"S\"")
                    .doesNotContain("\"N\"");
        }
    }

    @Test
    void anItemWithAVersionOfAnotherTypeIsOfSomebodyElse() throws Exception {
        try (ScriptedTable server = new ScriptedTable().answer("BatchGetItem", 200, """
                        {"Responses": {"mandate": [
                          {"name": {"S": "keys/1"}, "version": {"N": "1"}, "content": {"S": "c"}}]}}""");
                CasStore store = connect(server)) {
            assertThat(failure(store.read("keys/1"))).contains("was not written by Mandate");
        }
    }

    @Test
    void aTableWithoutItsKeyOfKmsIsNamed() throws Exception {
        assertThat(failureOfWrite(new ScriptedTable(", \"TableStatus\": \"INACCESSIBLE_ENCRYPTION_CREDENTIALS\"")))
                .contains("has the status INACCESSIBLE_ENCRYPTION_CREDENTIALS: give DynamoDB access to its KMS key");
    }

    @Test
    void aTableWithReplicasIsRefused() throws Exception {
        assertThat(failureOfWrite(new ScriptedTable(", \"Replicas\": [{\"RegionName\": \"us-east-1\"}]")))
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
        try (ScriptedTable server = new ScriptedTable()
                        .answer("BatchGetItem", 200, answer.formatted("keys/2", left))
                        .answer("BatchGetItem", 200, answer.formatted("keys/1", ""));
                CasStore store = connect(server)) {
            assertThat(store.readAll(List.of("keys/1", "keys/2", "keys/3"))
                            .toCompletableFuture()
                            .join())
                    .extracting(VersionedRecord::content)
                    .containsExactly("of keys/1", "of keys/2", "");
            assertThat(server.requests("BatchGetItem")).allMatch(read -> read.contains("\"ConsistentRead\":true"));
        }
    }

    @Test
    void aTableThatAnswersNothingAtAllIsNotAskedForEver() throws Exception {
        try (ScriptedTable server = new ScriptedTable().answer("BatchGetItem", 200, """
                        {"Responses": {}, "UnprocessedKeys":
                          {"mandate": {"Keys": [{"name": {"S": "keys/1"}}], "ConsistentRead": true}}}""");
                CasStore store = connect(server)) {
            assertThat(failure(store.read("keys/1"))).contains("has read none of 1 items: bill it by request");
        }
    }

    @Test
    void aSilentServerIsNotWaitedForEver() throws IOException {
        try (ScriptedTable server = new ScriptedTable().answer("BatchGetItem", 200, "{}");
                LossyProxy proxy = new LossyProxy(server.address(), 0);
                CasStore store = Clients.records(proxy.address(), OPTIONS.withTimeout(Duration.ofMillis(500)))) {
            eventually("the SDK has started", () -> answer(store), String::isEmpty);

            eventually(
                    "a request meets a silent connection",
                    () -> {
                        proxy.silenceConnections();
                        return answer(store);
                    },
                    message -> message.endsWith(
                            "no answer within 500 ms; see whether this host reaches DynamoDB, or allow it more time"));
        }
    }

    /** Empty if a read succeeds, else why it has failed. */
    private static String answer(CasStore store) {
        return store.read("keys/1")
                .handle((found, failure) -> failure == null ? "" : failure.toString())
                .toCompletableFuture()
                .join();
    }

    @Test
    void aTableThatGetsReplicasLaterIsRefusedFromThenOn() throws Exception {
        AtomicLong nanos = new AtomicLong();
        try (ScriptedTable server = new ScriptedTable().describe(", \"Replicas\": [{\"RegionName\": \"us-east-1\"}]");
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
        try (ScriptedTable server = new ScriptedTable().answer("BatchGetItem", 200, """
                        {"Responses": {"mandate": [{"name": {"S": "keys/1"}, "version": {"S": "v"},
                          "content": {"S": "c"}, "aws:rep:updateregion": {"S": "us-east-1"}}]}}""");
                CasStore store = connect(server)) {
            assertThat(failure(store.read("keys/1"))).contains("of a global table", "use a table in one region");
        }
    }
}
