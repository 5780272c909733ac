package io.mandate.store.consul;

import io.mandate.election.store.StoreException;
import io.mandate.store.support.BusyStatus;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Sends reads and writes to Consul's transaction API ({@code /v1/txn}), parses the results, and translates errors into
 * a {@link StoreException} with a remedy. Thread-safe.
 */
final class Transactions {
    private static final int OK = 200;
    private static final int FORBIDDEN = 403;
    private static final int CONFLICT = 409;
    private static final int SERVER_ERROR = 500;
    private static final int SHOWN_CHARS_MAX = 200;

    private final String store;
    private final String root;
    private final ConsulClient client;

    /**
     * Creates an instance without sending a request.
     *
     * @param store the store's name in messages
     */
    Transactions(String store, String root, ConsulClient client) {
        this.store = store;
        this.root = root;
        this.client = client;
    }

    /**
     * Reads keys, and fails if Consul reports that ACLs have hidden some, because a held lease would then seem free.
     */
    CompletableFuture<List<KvEntry>> read(boolean forLease, List<String> operations) {
        return current(forLease, operations).thenApply(answer -> {
            if (answer.headers().allValues("X-Consul-Results-Filtered-By-ACLs").contains("true")) {
                throw new StoreException(store + " has hidden records from this client: " + forThePolicy());
            }
            return entries("read", answer);
        });
    }

    /**
     * Reads, and accepts that Consul omits keys which the token may not read. It has the priority of lease requests.
     */
    CompletableFuture<List<KvEntry>> readVisible(List<String> operations) {
        return current(true, operations).thenApply(answer -> entries("read", answer));
    }

    private CompletableFuture<HttpResponse<String>> current(boolean forLease, List<String> operations) {
        return client.ask(forLease, "PUT", "/v1/txn?consistent", "[" + String.join(",", operations) + "]")
                .thenApply(answer -> {
                    if (answer.headers()
                            .allValues("X-Consul-Effective-Consistency")
                            .contains("stale")) {
                        throw new StoreException(store + " has answered a consistent read with a stale one: see"
                                + " whether a proxy changes the query of /v1/txn");
                    }
                    return answer;
                });
    }

    /**
     * Sends a compare-and-set. Returns the key's new version, or empty if the key did not have the expected version.
     */
    CompletableFuture<Optional<String>> write(boolean forLease, String operation) {
        return client.ask(forLease, "PUT", "/v1/txn?", "[" + operation + "]").thenApply(answer -> {
            if (answer.statusCode() == CONFLICT && answer.body().contains("index is stale")) {
                return Optional.empty();
            }
            return Optional.of(entries("write", answer).getFirst().modifyIndex());
        });
    }

    private String forThePolicy() {
        return "give this client an ACL token with the policy that this creates: consul acl policy create"
                + " -name mandate -rules 'key_prefix \"" + root + "/\" { policy = \"write\" }'";
    }

    private List<KvEntry> entries(String request, HttpResponse<String> answer) {
        if (answer.statusCode() != OK) {
            throw failure(request, answer);
        }
        try {
            return KvEntry.parse(answer.body());
        } catch (IllegalArgumentException foreign) {
            // The body is not a transaction result. It may be a page from a proxy.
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
            remedy = BusyStatus.remedy(answer.statusCode()).orElse("see whether this is the address of its HTTP API");
        }
        return new StoreException(store + " did not " + request + " records (" + answer.statusCode() + " "
                + text.substring(0, Math.min(text.length(), SHOWN_CHARS_MAX)) + "): " + remedy);
    }
}
