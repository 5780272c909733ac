package io.mandate.store.dynamodb;

import static io.mandate.store.dynamodb.Answers.failure;
import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import io.mandate.election.store.records.CasStore;
import io.mandate.fixtures.Dynalite;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.dynamodb.DynamoDbAsyncClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;

@Tag("servers")
class DynamoDbStoreTest {
    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(60);

    @AutoClose
    private static final Dynalite SERVER = Dynalite.start();

    @AutoClose
    private static final DynamoDbAsyncClient APPLICATION = Clients.ofApplication(SERVER.address());

    @Test
    void aMissingTableIsNamedWithTheCommandThatCreatesIt() {
        try (CasStore store =
                Clients.records(SERVER, DynamoDbOptions.of("missing").withTimeout(LONG_TIMEOUT))) {
            assertThat(failure(store.read("keys/1")))
                    .isEqualTo(
                            "there is no DynamoDB table missing in the region eu-central-1 of this account: create it"
                                    + " with 'aws dynamodb create-table --table-name missing --attribute-definitions"
                                    + " AttributeName=name,AttributeType=S --key-schema AttributeName=name,KeyType=HASH"
                                    + " --billing-mode PAY_PER_REQUEST', or use DynamoDbOptions.withTableCreated()");
        }
    }

    @Test
    void anElectionBeginsWhenItsTableHasBeenCreated() throws Exception {
        DynamoDbOptions options = DynamoDbOptions.of("created").withTableCreated();
        try (LeaseStore store = DynamoDbStore.on(APPLICATION, options);
                Election election = Election.on(store).name("billing").join();
                Leadership leadership = election.lead().get(LONG_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            assertThat(leadership.term().token()).isPositive();
        }

        TableDescription table = APPLICATION
                .describeTable(request -> request.tableName("created"))
                .join()
                .table();
        assertThat(table.billingModeSummary().billingMode()).isEqualTo(BillingMode.PAY_PER_REQUEST);
    }

    @Test
    void aTableWithAnotherKeyIsRefused() {
        KeySchemaElement key = KeySchemaElement.builder()
                .attributeName("id")
                .keyType(KeyType.HASH)
                .build();
        AttributeDefinition number = AttributeDefinition.builder()
                .attributeName("id")
                .attributeType(ScalarAttributeType.N)
                .build();
        APPLICATION
                .createTable(request -> request.tableName("foreign")
                        .keySchema(key)
                        .attributeDefinitions(number)
                        .billingMode(BillingMode.PAY_PER_REQUEST))
                .join();
        eventually(
                "the table is there",
                () -> APPLICATION
                        .describeTable(request -> request.tableName("foreign"))
                        .join()
                        .table()
                        .tableStatusAsString()
                        .equals("ACTIVE"));

        try (CasStore store =
                Clients.records(SERVER, DynamoDbOptions.of("foreign").withTimeout(LONG_TIMEOUT))) {
            assertThat(failure(store.read("keys/1")))
                    .isEqualTo(
                            "DynamoDB table foreign has another key than the string name: give Mandate a table of its"
                                    + " own");
        }
    }

    @Test
    void anItemOfSomebodyElseIsNeitherReadNorReplaced() {
        DynamoDbOptions options = Clients.table(SERVER, "shared");
        Map<String, AttributeValue> item =
                Map.of("name", AttributeValue.fromS("keys/1"), "price", AttributeValue.fromN("3"));
        APPLICATION.putItem(request -> request.tableName("shared").item(item)).join();

        try (CasStore store = Clients.records(SERVER, options)) {
            assertThat(failure(store.read("keys/1")))
                    .isEqualTo("item keys/1 of DynamoDB table shared was not written by Mandate: give it a table of its"
                            + " own");
            assertThat(store.compareAndSet("keys/1", "", "content", "a test")
                            .toCompletableFuture()
                            .join())
                    .isEmpty();
        }
        assertThat(APPLICATION
                        .getItem(request -> request.tableName("shared").key(Map.of("name", item.get("name"))))
                        .join()
                        .item())
                .isEqualTo(item);
    }

    @Test
    void anElectionOutlivesARestartOfTheServer() throws Exception {
        try (Dynalite server = Dynalite.start()) {
            Clients.table(server, "mandate");
            server.stop();
            String address = "dynamodb:mandate?region=eu-central-1&endpoint=" + Dynalite.url(server.address());
            try (LeaseStore store = Stores.open(address);
                    Election election = Election.on(store).name("billing").join()) {
                CompletableFuture<Leadership> waiting = election.lead();
                server.startAgain();
                Leadership first = waiting.get(LONG_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
                server.stop();
                first.term().ended().get(LONG_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
                first.close();
                server.startAgain();
                try (Leadership second = election.lead().get(LONG_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                    assertThat(second.term().token()).isGreaterThan(first.term().token());
                }
            }
        }
    }

    @Test
    void theClientOfTheApplicationStaysOpen() {
        DynamoDbOptions options = Clients.table(SERVER, "application");
        DynamoDbStore.on(APPLICATION, options).close();

        assertThat(APPLICATION.listTables().join().tableNames()).contains("application");
    }

    @Test
    void aClosedStoreLeavesNoThread() {
        DynamoDbOptions options = Clients.table(SERVER, "threads");
        CasStore store = Clients.records(SERVER, options);
        store.read("keys/1").toCompletableFuture().join();
        assertThat(threads()).isNotEmpty();

        store.close();

        eventually("all threads have ended", DynamoDbStoreTest::threads, List::isEmpty);
    }

    private static List<String> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("mandate-dynamodb"))
                .toList();
    }
}
