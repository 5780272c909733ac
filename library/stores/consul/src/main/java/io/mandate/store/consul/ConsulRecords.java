package io.mandate.store.consul;

import io.mandate.election.store.RequestTimeout;
import io.mandate.election.store.Watch;
import io.mandate.election.store.records.CasGuarantees;
import io.mandate.election.store.records.CasStore;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * The {@link CasStore} on Consul's key-value store, with one key for each record. It uses the transaction API, because
 * the plain KV API does not return the new version after a write. Thread-safe.
 */
final class ConsulRecords implements CasStore, RequestTimeout.Owner {
    /** The maximum number of operations in one transaction of Consul 1.8. Later versions accept more. */
    private static final int OPERATIONS_MAX = 64;

    /** A suffix that keeps any key from being a prefix of another, because possibly missing keys are read by prefix. */
    private static final String KEY_END = ".record";

    private final ConsulOptions options;
    private final CasGuarantees guarantees;
    private final ConsulClient client;
    private final Transactions transactions;
    private final RecordsPlace place;
    private final Map<String, KindWatch> watches = new ConcurrentHashMap<>();

    ConsulRecords(ConsulOptions options) {
        this.options = options;
        this.guarantees = CasGuarantees.of("Consul at " + options.agent(), true)
                .withReadAllMax(OPERATIONS_MAX)
                .withWatches();
        this.client = new ConsulClient(guarantees.store(), options);
        this.transactions = new Transactions(guarantees.store(), options.root(), client);
        this.place = new RecordsPlace(guarantees.store(), options, transactions);
    }

    @Override
    public RequestTimeout requestTimeout() {
        return client.timeout();
    }

    @Override
    public CasGuarantees guarantees() {
        return guarantees;
    }

    private String keyOf(String name) {
        return options.root() + "/" + name + KEY_END;
    }

    @Override
    public CompletionStage<VersionedRecord> read(String name) {
        return readAll(List.of(name)).thenApply(found -> found.getFirst());
    }

    @Override
    public CompletableFuture<List<VersionedRecord>> readAll(List<String> names) {
        return place.scope()
                .thenCompose(scope -> transactions.read(
                        names.stream().allMatch(CasStore::isLease),
                        names.stream().map(name -> scope.getTree(keyOf(name))).toList()))
                .thenApply(entries -> {
                    Map<String, VersionedRecord> found = new HashMap<>();
                    for (KvEntry entry : entries) {
                        found.put(entry.key(), new VersionedRecord(entry.value(), entry.modifyIndex()));
                    }
                    return names.stream()
                            .map(name -> found.getOrDefault(keyOf(name), VersionedRecord.ABSENT))
                            .toList();
                });
    }

    @Override
    public CompletionStage<Set<String>> existing(String prefix) {
        String root = options.root() + "/";
        return place.scope()
                .thenCompose(scope -> transactions.read(false, List.of(scope.getTree(root + prefix))))
                .thenApply(entries -> entries.stream()
                        .map(KvEntry::key)
                        .filter(key -> key.endsWith(KEY_END))
                        .map(key -> key.substring(root.length(), key.length() - KEY_END.length()))
                        .collect(Collectors.toSet()));
    }

    @Override
    public CompletionStage<Optional<String>> compareAndSet(
            String name, String expectedVersion, String content, String summary) {
        String value = Base64.getEncoder().encodeToString(content.getBytes(StandardCharsets.UTF_8));
        String change = ",\"Value\":\"" + value + "\",\"Index\":" + (expectedVersion.isEmpty() ? "0" : expectedVersion);
        return place.scope()
                .thenCompose(scope ->
                        transactions.write(CasStore.isLease(name), scope.operation("cas", keyOf(name), change)));
    }

    /** Watches a record. All records of one kind, which is the part of the name before the slash, share one watch. */
    @Override
    public Watch watch(String name, Runnable changed) {
        String kind = name.substring(0, name.indexOf('/'));
        return watches.computeIfAbsent(kind, first -> new KindWatch(client, place, options.root() + "/" + kind))
                .add(changed);
    }

    @Override
    public void close() {
        client.close();
    }
}
