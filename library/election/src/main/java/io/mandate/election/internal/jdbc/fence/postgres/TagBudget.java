package io.mandate.election.internal.jdbc.fence.postgres;

import io.mandate.election.Term;
import io.mandate.election.internal.jdbc.sql.Recent;
import io.mandate.election.internal.jdbc.sql.Sql;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Limits how many advisory locks the guard takes in one PostgreSQL transaction. Each fenced resource normally costs
 * four (a {@link PostgresTag}), but the server's shared lock table has by default room for only 64 for each connection.
 * So a transaction tags its first eight resources individually. Further resources share one batch tag for each term,
 * for up to four terms, and the rest gets no tag. That makes at most 48 locks.
 *
 * <p>The counts are kept in this process, by transaction id, because a setting on the server would pin the connection
 * in some proxies. Thread-safe.
 */
final class TagBudget {
    static final int RESOURCES_MAX = 8;
    private static final int BATCHES_MAX = 4;

    /** The limit of transactions whose tags are counted. It is more than a process has open at a time. */
    private static final int TRANSACTIONS_MAX = 1_024;

    /**
     * The most transactions with an exhausted budget that the SQL condition of {@link #take} lists. It is more than
     * PostgreSQL's default number of connections. A transaction that drops off the list takes one more tag, and is then
     * listed again.
     */
    private static final int NAMED_MAX = 128;

    private record Tags(Set<String> resources, Set<String> batches) {}

    private final Recent<Long, Tags> taken = new Recent<>(TRANSACTIONS_MAX);
    private final Set<Long> withAllResources = new LinkedHashSet<>();
    private final Set<Long> withAllBatches = new LinkedHashSet<>();

    /** An SQL condition that is always true, and takes the tag that the transaction can still afford. */
    synchronized Sql take(PostgresTag resource, PostgresTag batch, Term term) {
        if (withAllResources.isEmpty()) {
            return resource.take(term);
        }
        return Sql.of("CASE WHEN txid_current() <> ALL (?::text::bigint[]) THEN ", array(withAllResources))
                .plus(resource.take(term))
                .plus(" WHEN txid_current() <> ALL (?::text::bigint[]) THEN ", array(withAllBatches))
                .plus(batch.take(term))
                .plus(" ELSE true END");
    }

    /** Counts the tag that a transaction has taken by evaluating the condition from {@link #take}. */
    synchronized void count(long transaction, String resource, Term term) {
        Tags tags = taken.computeIfAbsent(transaction, first -> new Tags(new HashSet<>(), new HashSet<>()));
        if (tags.resources().size() < RESOURCES_MAX) {
            tags.resources().add(term.token() + " " + resource);
        } else if (tags.batches().size() < BATCHES_MAX) {
            tags.batches().add(term.token() + " " + term.election());
        }
        if (tags.resources().size() == RESOURCES_MAX) {
            name(withAllResources, transaction);
        }
        if (tags.batches().size() == BATCHES_MAX) {
            name(withAllBatches, transaction);
        }
    }

    private static void name(Set<Long> named, long transaction) {
        named.remove(transaction);
        named.add(transaction);
        if (named.size() > NAMED_MAX) {
            named.remove(named.iterator().next());
        }
    }

    private static String array(Set<Long> transactions) {
        return transactions.stream().map(String::valueOf).collect(Collectors.joining(",", "{", "}"));
    }
}
