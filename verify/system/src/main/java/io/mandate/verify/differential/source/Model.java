package io.mandate.verify.differential.source;

import com.google.protobuf.Message;
import io.mandate.etcdapi.CompactionRequest;
import io.mandate.etcdapi.LeaseGrantRequest;
import io.mandate.etcdapi.LeaseGrantResponse;
import io.mandate.etcdapi.LeaseRevokeRequest;
import io.mandate.etcdapi.TxnRequest;
import io.mandate.etcdapi.WatchResponse;
import io.mandate.verify.differential.step.Requests;
import io.mandate.verify.differential.step.Step;
import io.mandate.verify.differential.step.StepAnswer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What the request generator knows about the store, from the answers of the left server: so most requests refer to
 * existing keys, leases and revisions.
 */
public final class Model {
    private final List<Long> leases = new ArrayList<>();
    private final Map<Integer, SortedSet<Long>> watchersByStream = new TreeMap<>();
    private final Map<String, Message> answers = new HashMap<>();
    private final SortedSet<Long> deletionsToTheEnd = new TreeSet<>();
    private long revision = 1;
    private long compactedRevision;
    private long leaseChosenByServer;

    long revision() {
        return revision;
    }

    /** 0 before the first compaction. */
    long compactedRevision() {
        return compactedRevision;
    }

    /** Whether the transaction of this revision had a delete "from this key on", so that it may change a key twice. */
    boolean mayChangeAKeyTwice(long changed) {
        return deletionsToTheEnd.contains(changed);
    }

    /** The latest lease whose id the server chose. */
    long leaseChosenByServer() {
        return leaseChosenByServer;
    }

    List<Long> leases() {
        return leases;
    }

    Map<Integer, SortedSet<Long>> watchersByStream() {
        return watchersByStream;
    }

    /** The latest successful answer to this call, or to the blocking call of this name. */
    <M extends Message> M answer(String name, Class<M> type) {
        Message answer = answers.get(name);
        if (!type.isInstance(answer)) {
            throw new IllegalStateException("no " + type.getSimpleName() + " to " + name + " was received");
        }
        return type.cast(answer);
    }

    public void observe(Step step, StepAnswer answer) {
        revision = Math.max(revision, answer.revision());
        switch (step) {
            case Step.Call call -> {
                answer.messages().forEach(message -> answers.put(call.call().name(), message));
                observeCall(call, answer);
            }
            case Step.Finish finish -> answer.messages().forEach(message -> answers.put(finish.name(), message));
            case Step.WatchOpen open -> watchersByStream.put(open.stream(), new TreeSet<>());
            case Step.WatchClose close -> watchersByStream.remove(close.stream());
            case Step.WatchCreate create ->
                answer.message(WatchResponse.class)
                        .filter(created -> created.getCreated() && !created.getCanceled())
                        .ifPresent(created -> watchers(create.stream()).add(created.getWatchId()));
            case Step.WatchCancel cancel -> watchers(cancel.stream()).remove(cancel.watchId());
            default -> {}
        }
    }

    public void watcherEnded(int stream, long watchId) {
        SortedSet<Long> watchers = watchersByStream.get(stream);
        if (watchers != null) {
            watchers.remove(watchId);
        }
    }

    private SortedSet<Long> watchers(int stream) {
        return watchersByStream.computeIfAbsent(stream, opened -> new TreeSet<>());
    }

    private void observeCall(Step.Call call, StepAnswer answer) {
        if (!answer.isOk()) {
            return;
        }
        switch (call.request()) {
            case CompactionRequest compaction -> {
                compactedRevision = Math.max(compactedRevision, compaction.getRevision());
                deletionsToTheEnd.headSet(compactedRevision).clear();
            }
            case TxnRequest transaction when deletesToTheEnd(transaction) -> deletionsToTheEnd.add(answer.revision());
            case LeaseRevokeRequest revoke -> leases.remove(revoke.getID());
            default -> {}
        }
        answer.message(LeaseGrantResponse.class).ifPresent(granted -> {
            leases.add(granted.getID());
            if (((LeaseGrantRequest) call.request()).getID() == 0) {
                leaseChosenByServer = granted.getID();
            }
        });
    }

    private static boolean deletesToTheEnd(TxnRequest transaction) {
        return Stream.concat(transaction.getSuccessList().stream(), transaction.getFailureList().stream())
                .anyMatch(operation ->
                        operation.getRequestDeleteRange().getRangeEnd().equals(Requests.ZERO)
                                || (operation.hasRequestTxn() && deletesToTheEnd(operation.getRequestTxn())));
    }
}
