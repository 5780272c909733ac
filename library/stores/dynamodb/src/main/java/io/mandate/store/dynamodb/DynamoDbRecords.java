package io.mandate.store.dynamodb;

import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.RequestTimeout;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.records.CasGuarantees;
import io.mandate.election.store.records.CasStore;
import io.mandate.store.aws.AwsClient;
import io.mandate.store.aws.AwsFailures;
import io.mandate.store.aws.AwsRequests;
import io.mandate.store.aws.Repeats;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.dynamodb.DynamoDbAsyncClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BatchGetItemRequest;
import software.amazon.awssdk.services.dynamodb.model.BatchGetItemResponse;
import software.amazon.awssdk.services.dynamodb.model.ConditionalCheckFailedException;
import software.amazon.awssdk.services.dynamodb.model.KeysAndAttributes;
import software.amazon.awssdk.services.dynamodb.model.PutItemRequest;
import software.amazon.awssdk.services.dynamodb.model.ScanRequest;

/**
 * The {@link CasStore} on DynamoDB, with one item for each record. Each write stores a random UUID as the version, so a
 * version never repeats, even after the item or the table was deleted. All attributes are strings, so DynamoDB's TTL
 * feature cannot delete a record. Thread-safe.
 */
final class DynamoDbRecords implements CasStore, RequestTimeout.Owner {
    private static final String VERSION = "version";
    private static final String CONTENT = "content";
    private static final String SUMMARY = "summary";

    /**
     * An attribute that global tables of version 2017.11.29 add to each item. It is used to detect such tables, because
     * their description lists no replicas.
     */
    private static final String REPLICATED_FROM = "aws:rep:updateregion";

    private static final long TTL_MILLIS_MIN = 2_000;

    private final DynamoDbOptions options;
    private final AwsRequests<DynamoDbAsyncClient> requests;
    private final Table table;

    /**
     * Creates the store.
     *
     * @param client the client, which is closed with this object if it was created for it
     */
    DynamoDbRecords(AwsClient<DynamoDbAsyncClient> client, DynamoDbOptions options) {
        this.options = options;
        this.requests = new AwsRequests<>(
                "mandate-dynamodb",
                client,
                new AwsFailures(options.store(), "DynamoDB", options.timeout(), code -> remedy(options, code)),
                options.timeoutFollowsTtl());
        this.table = new Table(requests, options, System::nanoTime);
    }

    private static String remedy(DynamoDbOptions options, String code) {
        return switch (code) {
            case "AccessDeniedException" ->
                "allow dynamodb:DescribeTable, dynamodb:BatchGetItem and dynamodb:PutItem"
                        + (options.createsTable() ? " and dynamodb:CreateTable" : "")
                        + " on " + options.name().resource() + " in the IAM policy of this process"
                        + (options.name().isArn() ? ", and from another account also in the table's own policy" : "");
            case "ProvisionedThroughputExceededException" -> "bill the table by request, or provision more capacity";
            case "ThrottlingException" -> "raise the table's maximum throughput if it has one, or choose a longer TTL";
            case "RequestLimitExceeded" -> "ask AWS to raise the throughput quota of this account";
            case "ResourceNotFoundException" -> "see who has deleted the table: in a new one, tokens begin again";
            default -> "";
        };
    }

    @Override
    public RequestTimeout requestTimeout() {
        return requests.timeout();
    }

    @Override
    public CasGuarantees guarantees() {
        return CasGuarantees.of(options.store(), true)
                .withTtlMillisMin(TTL_MILLIS_MIN)
                .withPollMillisMin(options.pollPauseMin().toMillis());
    }

    @Override
    public CompletionStage<VersionedRecord> read(String name) {
        return readAll(List.of(name)).thenApply(found -> found.getFirst());
    }

    @Override
    public CompletionStage<List<VersionedRecord>> readAll(List<String> names) {
        return table.ready()
                .thenCompose(ready -> readAll(names.stream().map(Table::key).toList(), new HashMap<>(), 1))
                .thenApply(found -> names.stream()
                        .map(name -> found.getOrDefault(name, VersionedRecord.ABSENT))
                        .toList());
    }

    /**
     * Reads the keys, and then requests those that DynamoDB has left unprocessed. DynamoDB omits what exceeds 16 MB, 1
     * MB of a partition or the table's capacity, but never everything. It requires a growing pause before the rest is
     * requested (API reference, BatchGetItem).
     */
    private CompletableFuture<Map<String, VersionedRecord>> readAll(
            List<Map<String, AttributeValue>> keys, Map<String, VersionedRecord> found, int round) {
        BatchGetItemRequest request = BatchGetItemRequest.builder()
                .requestItems(Map.of(
                        options.table(),
                        KeysAndAttributes.builder()
                                .keys(keys)
                                .consistentRead(true)
                                .build()))
                .overrideConfiguration(requests.limits())
                .build();
        return requests.read(
                        keys.stream().map(Table::nameOf).allMatch(CasStore::isLease),
                        "read " + keys.size() + " items",
                        client -> client.batchGetItem(request))
                .thenCompose(answer -> {
                    // The answer may have the table's name where the request has its ARN.
                    answer.responses().values().stream()
                            .flatMap(List::stream)
                            .forEach(item -> found.put(Table.nameOf(item), record(item)));
                    List<Map<String, AttributeValue>> left = left(answer);
                    if (left.size() >= keys.size()) {
                        throw new StoreException(options.store() + " has read none of " + keys.size()
                                + " items: bill it by request, or provision more capacity");
                    }
                    return left.isEmpty()
                            ? CompletableFuture.completedFuture(found)
                            : pause(round).thenCompose(over -> readAll(left, found, round + 1));
                });
    }

    private static CompletableFuture<Boolean> pause(int round) {
        return new CompletableFuture<Boolean>()
                .completeOnTimeout(true, Repeats.pauseMillis(round), TimeUnit.MILLISECONDS);
    }

    private static List<Map<String, AttributeValue>> left(BatchGetItemResponse answer) {
        return answer.unprocessedKeys().values().stream()
                .flatMap(left -> left.keys().stream())
                .toList();
    }

    private VersionedRecord record(Map<String, AttributeValue> item) {
        AttributeValue content = item.get(CONTENT);
        AttributeValue version = item.get(VERSION);
        if (content == null || content.s() == null || version == null || version.s() == null) {
            throw new StoreException("item " + Table.nameOf(item) + " of " + options.store()
                    + " was not written by Mandate: give it a table of its own");
        }
        if (item.containsKey(REPLICATED_FROM)) {
            throw new StoreException("item " + Table.nameOf(item) + " of " + options.store() + " has the attribute "
                    + REPLICATED_FROM
                    + " of a global table, and two regions may accept different writes, so there could"
                    + " be 2 leaders: use a table in one region");
        }
        return new VersionedRecord(content.s(), version.s());
    }

    /**
     * Lists the records with a scan, which is cheaper than reading each possible name. A scan costs one unit per 4 KB
     * of items, whereas a read costs one per name, even if the item is missing.
     */
    @Override
    public CompletionStage<Set<String>> existing(String prefix) {
        return table.ready().thenCompose(ready -> scanFrom(null, prefix, new HashSet<>()));
    }

    private CompletionStage<Set<String>> scanFrom(
            @Nullable Map<String, AttributeValue> lastKey, String prefix, Set<String> found) {
        ScanRequest request = ScanRequest.builder()
                .tableName(options.table())
                .consistentRead(true)
                .projectionExpression("#name")
                .expressionAttributeNames(Map.of("#name", Table.KEY))
                .exclusiveStartKey(lastKey)
                .overrideConfiguration(requests.limits())
                .build();
        return requests.read(false, "list its items", client -> client.scan(request))
                .thenCompose(answer -> {
                    answer.items().stream()
                            .map(Table::nameOf)
                            .filter(name -> name.startsWith(prefix))
                            .forEach(found::add);
                    return answer.lastEvaluatedKey().isEmpty()
                            ? CompletableFuture.completedFuture(found)
                            : scanFrom(answer.lastEvaluatedKey(), prefix, found);
                });
    }

    @Override
    public CompletionStage<Optional<String>> compareAndSet(
            String name, String expectedVersion, String content, String summary) {
        String version = UUID.randomUUID().toString();
        Map<String, AttributeValue> item = new HashMap<>(Table.key(name));
        item.put(VERSION, AttributeValue.fromS(version));
        item.put(CONTENT, AttributeValue.fromS(content));
        item.put(SUMMARY, AttributeValue.fromS(summary));
        PutItemRequest.Builder put =
                PutItemRequest.builder().tableName(options.table()).item(item).overrideConfiguration(requests.limits());
        if (expectedVersion.isEmpty()) {
            put.conditionExpression("attribute_not_exists(#name)").expressionAttributeNames(Map.of("#name", Table.KEY));
        } else {
            put.conditionExpression("#version = :expected")
                    .expressionAttributeNames(Map.of("#version", VERSION))
                    .expressionAttributeValues(Map.of(":expected", AttributeValue.fromS(expectedVersion)));
        }
        return table.ready().thenCompose(ready -> write(put.build(), version));
    }

    private CompletionStage<Optional<String>> write(PutItemRequest request, String version) {
        return requests.write(
                CasStore.isLease(Table.nameOf(request.item())),
                "write an item",
                client -> client.putItem(request).handle((written, failure) -> {
                    if (failure == null) {
                        return Optional.of(version);
                    }
                    if (Causes.unwrap(failure) instanceof ConditionalCheckFailedException) {
                        return Optional.empty();
                    }
                    throw new CompletionException(Causes.unwrap(failure));
                }));
    }

    @Override
    public void close() {
        requests.close();
    }
}
