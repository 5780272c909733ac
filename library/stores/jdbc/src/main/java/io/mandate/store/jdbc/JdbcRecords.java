package io.mandate.store.jdbc;

import io.mandate.election.store.LeaseBinding;
import io.mandate.election.store.RequestTimeout;
import io.mandate.election.store.Watch;
import io.mandate.election.store.records.CasGuarantees;
import io.mandate.election.store.records.CasStore;
import io.mandate.election.store.records.CasStore.VersionedRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The {@link CasStore} on a SQL database, with one table row for each record. It runs statements through
 * {@link Requests}, and on PostgreSQL can listen for notifications of changes. Thread-safe.
 */
final class JdbcRecords implements CasStore, RequestTimeout.Owner {
    static final int RECORD_BYTES_MAX = 250_000;

    /** The minimum TTL. It leaves a renewal a third of a second, which is enough for a commit and a short JVM pause. */
    private static final long TTL_MILLIS_MIN = 500;

    /** The connection on which the store listens for PostgreSQL's notifications. */
    enum Hears {
        NOWHERE,
        /** The store listens on a dedicated, direct connection. */
        APART,
        BETWEEN_REQUESTS,
        /** The store listens between requests, but only if its connections reach PostgreSQL without a pooler. */
        BETWEEN_DIRECT_REQUESTS
    }

    private final CasGuarantees guarantees;
    private final Connections connections;
    private final RequestTimeout timeout;
    private final Requests requests;
    private final @Nullable Listening notifications;
    private final RecordWatches watches = new RecordWatches();
    private final CheckedTable table;
    /** The source for each {@link KeptConnection}: the data source for notifications, if the user has set one. */
    private final Connections direct;

    private final Set<KeptConnection> kept = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;
    private volatile String timeline = "";

    /**
     * Creates the store without connecting.
     *
     * @param connections the source of connections, which is closed when this object is closed
     * @param listening the source of the connection that listens for notifications, or null to poll only
     */
    JdbcRecords(Connections connections, @Nullable Connections listening, JdbcOptions options) {
        this(
                connections,
                listening == null ? connections : listening,
                listening == null ? Hears.NOWHERE : Hears.APART,
                options,
                null);
    }

    JdbcRecords(
            Connections connections,
            Connections direct,
            Hears hears,
            JdbcOptions options,
            @Nullable TableOfPool ofPool) {
        this.connections = connections;
        this.direct = direct;
        this.table = new CheckedTable(options, ofPool, hears != Hears.NOWHERE, System::nanoTime);
        // Declare the store as safe although the database is not known yet. If it turns out that a failover can lose
        // commits unnoticed, each request fails instead.
        this.guarantees = CasGuarantees.of("database table " + options.table(), true)
                .withRecordBytesMax(RECORD_BYTES_MAX)
                .withTtlMillisMin(TTL_MILLIS_MIN);
        this.requests =
                new Requests(connections, guarantees.store(), options.timeout().toMillis());
        this.timeout = new RequestTimeout(options.timeout(), options.timeoutFollowsTtl());
        this.notifications = switch (hears) {
            case NOWHERE -> null;
            case APART -> new Notifications(direct, watches);
            case BETWEEN_REQUESTS, BETWEEN_DIRECT_REQUESTS ->
                new NotificationsBetweenRequests(
                        requests, connections, timeout, watches, hears == Hears.BETWEEN_DIRECT_REQUESTS);
        };
    }

    @Override
    public RequestTimeout requestTimeout() {
        return timeout;
    }

    @Override
    public CasGuarantees guarantees() {
        return guarantees;
    }

    @Override
    public CompletableFuture<VersionedRecord> read(String name) {
        return readAll(List.of(name)).thenApply(found -> found.getFirst());
    }

    @Override
    public CompletableFuture<List<VersionedRecord>> readAll(List<String> names) {
        Duration limit = timeout.present();
        return ask(names.getFirst(), limit, connection -> table.read(connection, names, limit))
                .thenApply(found -> {
                    noteTimeline(RecordVersion.parse(found.getFirst().version()).timeline());
                    return found;
                });
    }

    @Override
    public CompletableFuture<List<VersionedRecord>> peek(List<String> names) {
        TableView view = new TableView(table.name(), timeout.present());
        return requests.ask(view.limit(), connection -> view.peek(connection, names));
    }

    @Override
    public boolean lists() {
        return true;
    }

    @Override
    public CompletableFuture<Map<String, String>> list(String prefix) {
        TableView view = new TableView(table.name(), timeout.present());
        return requests.ask(view.limit(), connection -> view.list(connection, prefix));
    }

    @Override
    public CompletableFuture<Set<String>> existing(String prefix) {
        Duration limit = timeout.present();
        return requests.ask(limit, connection -> table.existing(connection, prefix, limit));
    }

    /** Triggers all watches after a failover, which may have lost a leader's key without any notification. */
    private void noteTimeline(String present) {
        if (!present.equals(timeline)) {
            timeline = present;
            watches.changed(record -> true);
        }
    }

    @Override
    public CompletableFuture<Optional<String>> compareAndSet(
            String name, String expectedVersion, String content, String summary) {
        return write(new RecordTable.Write(name, expectedVersion, content, summary, null));
    }

    @Override
    public boolean checksWitness() {
        return table.checksPrecondition();
    }

    @Override
    public CompletableFuture<Optional<String>> compareAndSet(
            String name, String expectedVersion, String content, String summary, Witness precondition) {
        return write(new RecordTable.Write(name, expectedVersion, content, summary, precondition));
    }

    private CompletableFuture<Optional<String>> write(RecordTable.Write write) {
        Duration limit = timeout.present();
        return ask(write.name(), limit, connection -> table.write(connection, write, limit))
                .exceptionallyCompose(failure ->
                        // Report a refusal if a standby was detected before the write, because nothing was written. The
                        // read that follows a refusal then reports the cause.
                        UnsuitableServerException.hasPreventedWrite(failure)
                                ? CompletableFuture.completedFuture(Optional.empty())
                                : CompletableFuture.failedFuture(failure));
    }

    /**
     * Sends a request for a record, with priority if the record is a lease.
     *
     * @param limit the request's timeout. It also limits the statements, so that a timely answer never comes from a
     *     cancelled statement
     */
    private <A> CompletableFuture<A> ask(String name, Duration limit, Requests.Request<A> request) {
        CompletableFuture<A> answer =
                CasStore.isLease(name) ? requests.askForLease(limit, request) : requests.ask(limit, request);
        answer.thenRun(() -> checkIfDue(limit));
        if (notifications != null) {
            notifications.asked(answer);
        }
        return answer;
    }

    /** Repeats the database check in a separate request, so that it does not use up a renewal's timeout. */
    private void checkIfDue(Duration limit) {
        if (table.takeDueCheck()) {
            requests.ask(limit, connection -> table.check(connection, limit));
        }
    }

    @Override
    public Watch watch(String name, Runnable changed) {
        Watch watch = watches.add(name, changed);
        if (notifications != null && notifications.hears()) {
            changed.run();
        }
        return watch;
    }

    @Override
    public LeaseBinding keepConnection(long ttlMillis, ConnectionListener listener) {
        KeptConnection connection = new KeptConnection(
                direct,
                key -> requests.ask(timeout.present(), own -> KeptConnection.isLocked(own, key)),
                ttlMillis,
                listener);
        kept.add(connection);
        if (!closed) {
            connection.start();
        }
        return () -> {
            kept.remove(connection);
            connection.close();
        };
    }

    @Override
    public CompletableFuture<Set<String>> closedAmong(Set<String> names) {
        return requests.ask(timeout.present(), connection -> KeptConnection.closedAmong(connection, names));
    }

    @Override
    public void close() {
        closed = true;
        kept.forEach(KeptConnection::close);
        if (notifications != null) {
            notifications.close();
        }
        requests.close();
        direct.close();
        connections.close();
    }
}
