package io.mandate.store.consul;

import io.mandate.election.spi.retry.LogText;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether the store keeps its records in the configured Consul namespace and partition ({@link Scope}), or in
 * the ACL token's default scope. Thread-safe.
 *
 * <p>Release 0.0.2 always used the token's scope. A newer client that ignored those records would elect a second
 * leader, and restart the fencing tokens. So the token's scope is used if it has records, unless the configured scope
 * has the key {@code in-use}. A client writes that key before it first uses the configured scope, so that records which
 * appear in the token's scope later do not change the decision.
 */
final class RecordsPlace {
    private static final Logger LOG = LoggerFactory.getLogger(RecordsPlace.class);

    private final String store;
    private final Transactions transactions;
    private final Scope named;
    private final String mark;

    /**
     * The key prefix of the probe records, which show whether a scope has been used. Each client writes one at its
     * first request, and they are few and short, so reading them all is cheap.
     */
    private final String probes;

    private @Nullable CompletableFuture<Scope> scope;

    /**
     * Creates an instance without sending a request.
     *
     * @param store the store's name in messages
     */
    RecordsPlace(String store, ConsulOptions options, Transactions transactions) {
        this.store = store;
        this.transactions = transactions;
        this.named = new Scope(options.namespace(), options.partition());
        this.mark = options.root() + "/in-use";
        this.probes = options.root() + "/probe/";
    }

    /** Returns the scope to use. The decision is cached, and is made again only after a failure. */
    synchronized CompletableFuture<Scope> scope() {
        if (scope == null || scope.isCompletedExceptionally()) {
            scope = named.equals(Scope.OF_TOKEN) ? CompletableFuture.completedFuture(named) : find();
        }
        return scope;
    }

    private CompletableFuture<Scope> find() {
        return transactions
                .readVisible(List.of(named.getTree(mark), Scope.OF_TOKEN.getTree(probes)))
                .thenCompose(found -> {
                    if (found.stream().anyMatch(entry -> entry.key().equals(mark))) {
                        return CompletableFuture.completedFuture(named);
                    }
                    return found.isEmpty() ? useNamed() : stayUnlessSame(found);
                });
    }

    /**
     * Chooses the token's scope, which has records, unless it turns out to be the configured scope. The two are the
     * same if the token belongs to the configured scope, or if this edition of Consul has only one scope.
     */
    private CompletableFuture<Scope> stayUnlessSame(List<KvEntry> ofToken) {
        return transactions.readVisible(List.of(named.getTree(probes))).thenCompose(ofNamed -> {
            if (!Collections.disjoint(ofToken, ofNamed)) {
                return useNamed();
            }
            LOG.warn(
                    "records-outside-namespace store=\"{}\" cause=\"the namespace of the token, or the default one,"
                            + " has records, which are used so that fencing tokens go on\" remedy=\"if they are of"
                            + " other elections, stop all candidates and run: consul kv put{} {}\"",
                    LogText.escaped(store),
                    named.flags(),
                    mark);
            return CompletableFuture.completedFuture(Scope.OF_TOKEN);
        });
    }

    private CompletableFuture<Scope> useNamed() {
        return transactions.write(true, named.operation("set", mark, "")).thenApply(written -> named);
    }
}
