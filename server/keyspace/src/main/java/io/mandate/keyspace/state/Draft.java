package io.mandate.keyspace.state;

import io.mandate.keyspace.api.Event;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.index.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Collects the changes of the next revision. Its versions are added to the index at once: reads of the same request
 * find them, and other readers skip them, as their revision is not published. {@link #commit} completes the revision,
 * {@link #undo} removes it. A request without a change makes no revision.
 */
final class Draft extends TxnBranches.Executor {
    private final State state;
    private final long baseRevision;
    private final List<Version> changes = new ArrayList<>(1);

    Draft(State state) {
        this.state = state;
        this.baseRevision = state.revision();
    }

    /** The revision that operations read, and their outcomes have: the previous one until the first change. */
    @Override
    public long revision() {
        return changes.isEmpty() ? baseRevision : baseRevision + 1;
    }

    @Override
    public Outcome range(TxnOperation.Range range) {
        long revision = revision();
        return Evaluation.range(state, range, range.revision() > 0 ? range.revision() : revision, revision);
    }

    @Override
    public Outcome put(TxnOperation.Put put) {
        byte[] key = put.key().sharedArray();
        Version head = state.index.head(key);
        Version current = head == null || head.isTombstone() ? null : head;
        if (current == null && (put.ignoreValue() || put.ignoreLease())) {
            return new Outcome.Refused(baseRevision, Outcome.Refused.Reason.KEY_NOT_FOUND);
        }
        long revision = baseRevision + 1;
        byte[] value = current != null && put.ignoreValue()
                ? current.value()
                : put.value().sharedArray();
        long leaseId = current != null && put.ignoreLease() ? current.leaseId() : put.leaseId();
        change(Version.put(
                head == null ? key : head.key(),
                value,
                revision,
                current == null ? revision : current.createRevision(),
                current == null ? 1 : current.version() + 1,
                leaseId,
                head));
        return new Outcome.Written(revision, put.previousKeyValue() && current != null ? current.toKeyValue() : null);
    }

    @Override
    public Outcome deleteRange(TxnOperation.DeleteRange deleteRange) {
        List<Version> found = new ArrayList<>(1);
        state.index.scan(deleteRange.keys(), revision(), found::add);
        for (Version version : found) {
            delete(version);
        }
        List<KeyValue> previous = deleteRange.previousKeyValues()
                ? found.stream().map(Version::toKeyValue).toList()
                : List.of();
        return new Outcome.Deleted(revision(), found.size(), previous);
    }

    /** Deletes one key, if it exists. */
    void delete(byte[] key) {
        Optional.ofNullable(state.index.live(key, baseRevision + 1)).ifPresent(this::delete);
    }

    private void delete(Version current) {
        change(Version.tombstone(current.key(), baseRevision + 1, current));
    }

    private void change(Version version) {
        state.index.push(version);
        changes.add(version);
    }

    /** Publishes the revision; returns its events, in the order of the changes. */
    List<Event> commit() {
        if (changes.isEmpty()) {
            return List.of();
        }
        List<Event> events = new ArrayList<>(changes.size());
        for (Version version : changes) {
            state.added(version);
            state.history.append(version);
            events.add(version.toEvent(version.previous()));
        }
        state.publish(baseRevision + 1);
        return events;
    }

    /** Removes the changes. */
    void undo() {
        for (int i = changes.size() - 1; i >= 0; i--) {
            state.index.pop(changes.get(i));
        }
        changes.clear();
    }
}
