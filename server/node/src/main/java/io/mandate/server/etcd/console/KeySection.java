package io.mandate.server.etcd.console;

import io.mandate.console.view.Views;
import io.mandate.etcdapi.console.KeyRow;
import io.mandate.etcdapi.console.View;
import io.mandate.etcdapi.console.ViewRequest;
import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Event;
import io.mandate.keyspace.api.HistoryPage;
import io.mandate.keyspace.api.HistoryQuery;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.server.etcd.call.Caller;
import io.mandate.server.etcd.call.Requirement;
import io.mandate.server.raft.Replica;
import java.util.concurrent.CompletableFuture;

/** The web console's view of keys: lists those with a prefix, and their changes since the previous view. */
final class KeySection implements Section {
    /** The most changes in history that are examined for one view, including those of keys without the prefix. */
    private static final int EXAMINED_MAX = 100_000;

    private final Replica replica;
    private long nextRevision;

    KeySection(Replica replica) {
        this.replica = replica;
    }

    @Override
    public CompletableFuture<View.Builder> view(ViewRequest request, Caller caller) {
        View.Builder view = View.newBuilder();
        KeyRange keys = request.getKey().isEmpty() ? KeyRange.ALL : KeyRange.prefix(Bytes.utf8(request.getKey()));
        if (caller.meets(Requirement.read(keys))) {
            addEvents(keys, view);
            Outcome.Ranged first = first(replica.keyspace(), keys, Views.ROWS_MAX);
            first.keyValues().forEach(key -> view.addKeys(row(key)));
            view.setTotal((int) first.count());
        } else {
            view.setNotice("You may not read all keys with this prefix. Enter one that your roles allow.");
        }
        return CompletableFuture.completedFuture(view);
    }

    static Outcome.Ranged first(Keyspace keyspace, KeyRange keys, int limit) {
        return (Outcome.Ranged) keyspace.range(range(keys, limit));
    }

    static TxnOperation.Range range(KeyRange keys, int limit) {
        return new TxnOperation.Range(
                keys,
                0,
                limit,
                TxnOperation.Range.SortOrder.NONE,
                TxnOperation.Range.SortTarget.KEY,
                false,
                false,
                0,
                0,
                0,
                0);
    }

    private void addEvents(KeyRange keys, View.Builder view) {
        Keyspace keyspace = replica.keyspace();
        HistoryQuery query =
                new HistoryQuery(keys, true, true, false, replica.memory().answerBytesMax());
        if (nextRevision != 0
                && keyspace.history(nextRevision, query, EXAMINED_MAX) instanceof HistoryPage.Events page) {
            nextRevision = page.nextRevision();
            page.events().stream()
                    .skip(Math.max(0, page.events().size() - Views.ROWS_MAX))
                    .forEach(event ->
                            view.addEvents(row(event.keyValue()).setDeleted(event.type() == Event.Type.DELETE)));
        } else {
            view.setNotice(
                    nextRevision == 0 ? "" : "Changes were compacted before they could be shown, or were too many.");
            nextRevision = keyspace.revision() + 1;
        }
    }

    private static KeyRow.Builder row(KeyValue key) {
        return KeyRow.newBuilder()
                .setKey(Views.shortened(key.key().sharedArray()))
                .setValue(Views.shortened(key.value().sharedArray()))
                .setRevision(key.modRevision())
                .setLease(key.leaseId());
    }
}
