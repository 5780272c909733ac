package io.mandate.store.dynamodb;

import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.StoreException;
import io.mandate.store.aws.AwsRequests;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.dynamodb.DynamoDbAsyncClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.CreateTableRequest;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableRequest;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.ReplicaDescription;
import software.amazon.awssdk.services.dynamodb.model.ResourceInUseException;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/**
 * Verifies that the store's DynamoDB table exists, has the right key and is not a global table, and creates it if the
 * options allow that. The check runs before the first request, and then once a minute while there are requests, because
 * replicas in other regions can be added at any time. Thread-safe.
 */
final class Table {
    /** The name of the only attribute in the table's primary key. */
    static final String KEY = "name";

    private static final List<KeySchemaElement> KEY_SCHEMA = List.of(
            KeySchemaElement.builder().attributeName(KEY).keyType(KeyType.HASH).build());

    private static final AttributeDefinition KEY_TYPE = AttributeDefinition.builder()
            .attributeName(KEY)
            .attributeType(ScalarAttributeType.S)
            .build();

    /** The statuses of a table whose KMS key is disabled. Such a table cannot be read, and is archived after a week. */
    private static final Set<TableStatus> OUT_OF_SERVICE =
            EnumSet.of(TableStatus.INACCESSIBLE_ENCRYPTION_CREDENTIALS, TableStatus.ARCHIVING, TableStatus.ARCHIVED);

    static final long RECHECK_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final AwsRequests<DynamoDbAsyncClient> requests;
    private final DynamoDbOptions options;
    private final LongSupplier nanoTime;
    private @Nullable CompletableFuture<Boolean> last;
    private long describedNanos;

    Table(AwsRequests<DynamoDbAsyncClient> requests, DynamoDbOptions options, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.requests = requests;
        this.options = options;
    }

    static Map<String, AttributeValue> key(String name) {
        return Map.of(KEY, AttributeValue.fromS(name));
    }

    static String nameOf(Map<String, AttributeValue> item) {
        return Objects.requireNonNull(item.get(KEY)).s();
    }

    /** Returns a future that succeeds if the table can be used, and otherwise fails with the reason. */
    synchronized CompletableFuture<Boolean> ready() {
        CompletableFuture<Boolean> known = last;
        long nowNanos = nanoTime.getAsLong();
        if (known == null || known.isCompletedExceptionally()) {
            known = describe().thenCompose(found -> found.map(this::check).orElseGet(this::create));
            last = known;
            describedNanos = nowNanos;
        } else if (nowNanos - describedNanos >= RECHECK_NANOS) {
            describedNanos = nowNanos;
            // Check again in the background. Renewals do not wait for this request and continue if it fails, because
            // only a new description of the table can overturn the last result.
            describe().thenAccept(found -> found.map(this::check).ifPresent(this::remember));
        }
        return known;
    }

    private synchronized void remember(CompletableFuture<Boolean> verdict) {
        last = verdict;
    }

    /**
     * Fetches the table's description. If the table is missing, the result is empty when the options allow creating it,
     * and a failure otherwise.
     */
    private CompletableFuture<Optional<TableDescription>> describe() {
        DescribeTableRequest request = DescribeTableRequest.builder()
                .tableName(options.table())
                .overrideConfiguration(requests.limits())
                .build();
        return requests.read(
                // Give this request the priority of lease requests, because they wait for it too.
                true,
                "describe the table",
                client -> client.describeTable(request).handle((answer, failure) -> {
                    if (failure == null) {
                        return Optional.of(answer.table());
                    }
                    if (!(Causes.unwrap(failure) instanceof ResourceNotFoundException)) {
                        throw new CompletionException(Causes.unwrap(failure));
                    }
                    if (options.createsTable()) {
                        return Optional.empty();
                    }
                    throw missing(client.serviceClientConfiguration().region().id());
                }));
    }

    private StoreException missing(String region) {
        TableName table = options.name();
        String how = table.isArn()
                ? ": create it in the account " + table.account() + " with 'aws dynamodb create-table --region "
                        + region
                : " in the region " + region + " of this account: create it with 'aws dynamodb create-table";
        return new StoreException("there is no " + options.store() + how + " --table-name " + table.name()
                + " --attribute-definitions AttributeName=" + KEY + ",AttributeType=S"
                + " --key-schema AttributeName=" + KEY + ",KeyType=HASH --billing-mode PAY_PER_REQUEST',"
                + " or use DynamoDbOptions.withTableCreated()");
    }

    private CompletableFuture<Boolean> check(TableDescription found) {
        if (options.name().isArn() && !options.table().equals(found.tableArn())) {
            return CompletableFuture.failedFuture(new StoreException("the endpoint has answered for " + options.store()
                    + " with the table " + found.tableArn() + ": correct the endpoint, or name that table"));
        }
        if (found.tableStatus() == TableStatus.CREATING) {
            return CompletableFuture.failedFuture(beingCreated());
        }
        if (OUT_OF_SERVICE.contains(found.tableStatus())) {
            return CompletableFuture.failedFuture(new StoreException(options.store() + " has the status "
                    + found.tableStatus() + ": give DynamoDB access to its KMS key again, or use another table"));
        }
        if (!found.keySchema().equals(KEY_SCHEMA)
                || !found.attributeDefinitions().contains(KEY_TYPE)) {
            return CompletableFuture.failedFuture(new StoreException(
                    options.store() + " has another key than the string " + KEY + ": give Mandate a table of its own"));
        }
        if (found.hasReplicas() && !found.replicas().isEmpty()) {
            return CompletableFuture.failedFuture(new StoreException(options.store() + " has replicas in "
                    + found.replicas().stream()
                            .map(ReplicaDescription::regionName)
                            .toList()
                    + ", and two regions may accept different writes, so there could be 2 leaders: use a table in one"
                    + " region"));
        }
        return CompletableFuture.completedFuture(true);
    }

    private CompletableFuture<Boolean> create() {
        CreateTableRequest request = CreateTableRequest.builder()
                .tableName(options.table())
                .attributeDefinitions(KEY_TYPE)
                .keySchema(KEY_SCHEMA)
                .billingMode(BillingMode.PAY_PER_REQUEST)
                .overrideConfiguration(requests.limits())
                .build();
        return requests.read(
                false,
                "create the table",
                client -> client.createTable(request).handle((answer, failure) -> {
                    if (failure == null || Causes.unwrap(failure) instanceof ResourceInUseException) {
                        throw beingCreated();
                    }
                    throw new CompletionException(Causes.unwrap(failure));
                }));
    }

    private StoreException beingCreated() {
        return new StoreException(options.store() + " is being created, which takes some seconds: ask again");
    }
}
