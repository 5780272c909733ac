package io.mandate.store.consul;

import io.mandate.election.store.StoreException;
import io.mandate.election.store.Watch;
import io.mandate.election.store.records.CasGuarantees;
import io.mandate.election.store.records.CasStore;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Records as keys of Consul, read and written in transactions: other requests answer a write without the new version.
 * Thread-safe.
 */
final class ConsulRecords implements CasStore {
    /** Most operations in a transaction of Consul 1.8; later versions accept more. */
    private static final int OPERATIONS_MAX = 64;

    /** So that no key begins with another one: Consul reads keys that may be missing by their beginning only. */
    private static final String KEY_END = ".record";

    private static final int OK = 200;
    private static final int FORBIDDEN = 403;
    private static final int CONFLICT = 409;
    private static final int SERVER_ERROR = 500;
    private static final int SHOWN_CHARS_MAX = 200;

    private final ConsulOptions options;
    private final CasGuarantees guarantees;
    private final ConsulClient client;
    private final Map<String, KindWatch> watches = new ConcurrentHashMap<>();

    ConsulRecords(ConsulOptions options) {
        this.options = options;
        this.guarantees = CasGuarantees.of("Consul at " + options.agent(), true)
                .withReadAllMax(OPERATIONS_MAX)
                .withWatches();
        this.client = new ConsulClient(guarantees.store(), options);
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
        return readAll(List.of(name)).thenApply(found -> found.get(0));
    }

    @Override
    public CompletableFuture<List<VersionedRecord>> readAll(List<String> names) {
        String operations = names.stream()
                .map(name -> "{\"KV\":{\"Verb\":\"get-tree\",\"Key\":\"" + keyOf(name) + "\"}}")
                .collect(Collectors.joining(",", "[", "]"));
        return client.ask(names.stream().allMatch(CasStore::isLease), "PUT", "/v1/txn?consistent", operations)
                .thenApply(answer -> {
                    requireWholeAndCurrent(answer);
                    Map<String, VersionedRecord> found = new HashMap<>();
                    for (KvEntry entry : entries("read", answer)) {
                        found.put(entry.key(), new VersionedRecord(entry.value(), entry.modifyIndex()));
                    }
                    return names.stream()
                            .map(name -> found.getOrDefault(keyOf(name), VersionedRecord.ABSENT))
                            .toList();
                });
    }

    @Override
    public CompletionStage<Optional<String>> compareAndSet(
            String name, String expectedVersion, String content, String summary) {
        String value = Base64.getEncoder().encodeToString(content.getBytes(StandardCharsets.UTF_8));
        String operation = "[{\"KV\":{\"Verb\":\"cas\",\"Key\":\"" + keyOf(name) + "\",\"Value\":\"" + value
                + "\",\"Index\":" + (expectedVersion.isEmpty() ? "0" : expectedVersion) + "}}]";
        return client.ask(CasStore.isLease(name), "PUT", "/v1/txn?", operation).thenApply(answer -> {
            if (answer.statusCode() == CONFLICT && answer.body().contains("index is stale")) {
                return Optional.empty();
            }
            return Optional.of(entries("write", answer).get(0).modifyIndex());
        });
    }

    /** Both kinds of answer look like any other but for a header, and would make a lease that is held seem free. */
    private void requireWholeAndCurrent(HttpResponse<String> answer) {
        if (answer.headers().allValues("X-Consul-Results-Filtered-By-ACLs").contains("true")) {
            throw new StoreException(guarantees.store() + " has hidden records from this client: " + forThePolicy());
        }
        if (answer.headers().allValues("X-Consul-Effective-Consistency").contains("stale")) {
            throw new StoreException(
                    guarantees.store() + " has answered a consistent read with a stale one: see whether"
                            + " a proxy changes the query of /v1/txn");
        }
    }

    private String forThePolicy() {
        return "give this client an ACL token with the policy that this creates: consul acl policy create"
                + " -name mandate -rules 'key_prefix \"" + options.root() + "/\" { policy = \"write\" }'";
    }

    private List<KvEntry> entries(String request, HttpResponse<String> answer) {
        if (answer.statusCode() != OK) {
            throw failure(request, answer);
        }
        try {
            return KvEntry.parse(answer.body());
        } catch (IllegalArgumentException foreign) {
            // A proxy may answer with a page of its own.
            StoreException failed = failure(request, answer);
            failed.addSuppressed(foreign);
            throw failed;
        }
    }

    private StoreException failure(String request, HttpResponse<String> answer) {
        String text = answer.body().replaceAll("\\s+", " ");
        String remedy;
        if (answer.statusCode() == FORBIDDEN || text.contains("Permission denied")) {
            remedy = forThePolicy();
        } else if (answer.statusCode() >= SERVER_ERROR) {
            remedy = "see whether most of its servers run";
        } else {
            remedy = "see whether this is the address of its HTTP API";
        }
        return new StoreException(guarantees.store() + " did not " + request + " records (" + answer.statusCode() + " "
                + text.substring(0, Math.min(text.length(), SHOWN_CHARS_MAX)) + "): " + remedy);
    }

    /** Records are watched by kind: all that have the same name up to the slash. */
    @Override
    public Watch watch(String name, Runnable changed) {
        String kind = name.substring(0, name.indexOf('/'));
        return watches.computeIfAbsent(kind, first -> new KindWatch(client, options.root() + "/" + kind))
                .add(changed);
    }

    @Override
    public void close() {
        client.close();
    }
}
