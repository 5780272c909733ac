package io.mandate.store.cassandra;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.metadata.Node;
import io.mandate.election.store.RequestTimeout;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.records.CasGuarantees;
import io.mandate.election.store.records.CasStore;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The {@link CasStore} on Cassandra, with one single-row partition for each record. Each write stores a random UUID as
 * the version, so a version never repeats, even after the row or the table was deleted. Thread-safe.
 */
final class CassandraRecords implements CasStore, RequestTimeout.Owner {
    /** The minimum TTL. A lease is renewed three times per TTL, and a contended write may take a second. */
    private static final long TTL_MILLIS_MIN = 2_000;

    /** The size limit of a batch read. Each record takes its own request, because Paxos runs per partition. */
    private static final int READ_ALL_MAX = 32;

    private final CassandraOptions options;
    private final Requests requests;

    /**
     * Creates the store.
     *
     * @param sessions the source of the session, which is closed when this object is closed
     */
    CassandraRecords(SessionSource sessions, CassandraOptions options) {
        this.options = options;
        this.requests = new Requests(sessions, options);
    }

    @Override
    public RequestTimeout requestTimeout() {
        return requests.timeout();
    }

    @Override
    public CasGuarantees guarantees() {
        return CasGuarantees.of(options.store(), true)
                .withTtlMillisMin(TTL_MILLIS_MIN)
                .withReadAllMax(READ_ALL_MAX);
    }

    @Override
    public CompletionStage<VersionedRecord> read(String name) {
        return requests.ask(
                CasStore.isLease(name),
                "read a record",
                table -> table.read(name, requestTimeout().present()).thenApply(answer -> record(name, answer.one())));
    }

    private VersionedRecord record(String name, @Nullable Row row) {
        if (row == null) {
            return VersionedRecord.ABSENT;
        }
        String content = row.getString("content");
        UUID version = row.getUuid("version");
        if (content == null || version == null) {
            throw new StoreException("row " + name + " of " + options.tableCql()
                    + " was not written by Mandate: delete it, and let no other program write to this table");
        }
        return new VersionedRecord(content, version.toString());
    }

    @Override
    public CompletionStage<Set<String>> existing(String prefix) {
        return requests.ask(
                false,
                "list the records",
                table -> table.names(prefix, options, requestTimeout().present()));
    }

    @Override
    public CompletionStage<Optional<String>> compareAndSet(
            String name, String expectedVersion, String content, String summary) {
        UUID expected = expectedVersion.isEmpty() ? null : UUID.fromString(expectedVersion);
        UUID version = UUID.randomUUID();
        return requests.ask(
                CasStore.isLease(name),
                "write a record",
                table -> table.write(
                                name,
                                expected,
                                version,
                                content,
                                summary,
                                requestTimeout().present())
                        .thenApply(answer -> outcome(answer, version)));
    }

    /**
     * Returns the new version, or empty if the write was refused. Throws instead of reporting a refusal if the request
     * may have reached another node first, because that node may have applied it.
     */
    static Optional<String> outcome(AsyncResultSet answer, UUID version) {
        if (answer.wasApplied()) {
            return Optional.of(version.toString());
        }
        for (Map.Entry<Node, Throwable> error : answer.getExecutionInfo().getErrors()) {
            if (!Failures.isUnsent(error.getValue())) {
                throw new StoreException("a write was sent to a second node after the first one had failed ("
                        + error.getValue().getMessage()
                        + "), and either may have carried it out: the next read shows whether it took effect");
            }
        }
        return Optional.empty();
    }

    @Override
    public void close() {
        requests.close();
    }
}
