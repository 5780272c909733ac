package io.mandate.verify.differential.server;

import com.google.protobuf.Message;
import io.mandate.etcdapi.Event;
import io.mandate.etcdapi.WatchResponse;
import io.mandate.verify.differential.step.StepAnswer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * What the watchers of one stream received, for each watcher, regardless of how the server packed it into responses;
 * and the guarantees that the packing violated. Confined to the lock of its {@link WatchClient}.
 *
 * <p>The guarantees: a watcher receives nothing before its creation or after its end; revisions grow; the events of a
 * revision are in one response, or in successive ones of which all but the last are marked as fragments; the header is
 * not older than the events; progress R is followed by no event of R or before.
 */
public final class WatchJournal {
    /** The id in answers about the whole stream, such as progress and refused creations. */
    static final long STREAM_WIDE_ID = -1;

    private final Map<Long, Watcher> watchers = new HashMap<>();
    private final Set<Long> ended = new HashSet<>();
    private Map<Long, List<Message>> messagesById = new TreeMap<>();
    private List<String> violations = new ArrayList<>();
    private long responses;
    private boolean overtaken;
    private int fragments;
    private long progressRevision;
    private long awaitedProgressRevision;

    /**
     * Returns what was received since the last call.
     *
     * @param toCommon replaces ids by common names; applied late, because an event can arrive before the answer with
     *     the id that the server chose
     */
    Drained drain(UnaryOperator<Message> toCommon) {
        messagesById.values().forEach(messages -> messages.replaceAll(toCommon));
        Drained drained = new Drained(messagesById, violations, fragments);
        fragments = 0;
        messagesById = new TreeMap<>();
        violations = new ArrayList<>();
        return drained;
    }

    /** How many messages were received since the last {@link #drain}, by watch id. */
    Map<Long, Integer> counts() {
        Map<Long, Integer> counts = new TreeMap<>();
        messagesById.forEach((watchId, messages) -> counts.put(watchId, messages.size()));
        return counts;
    }

    /** The latest revision in a progress answer. */
    long progressRevision() {
        return progressRevision;
    }

    /** Includes a progress answer with exactly this revision in the comparison. */
    void awaitProgress(long revision) {
        awaitedProgressRevision = revision;
    }

    /** Whether a watcher waits for a revision after this one, which delays progress answers. */
    boolean hasWatcherBeyond(long revision) {
        return watchers.values().stream().anyMatch(watcher -> watcher.startRevision > revision);
    }

    boolean isAlive(long watchId) {
        return watchers.containsKey(watchId);
    }

    /** Records the response to a creation with this start revision. */
    void created(WatchResponse response, long startRevision) {
        if (!response.getCanceled()) {
            if (watchers.put(response.getWatchId(), new Watcher(startRevision)) != null) {
                violations.add("response created a watcher that exists: " + StepAnswer.print(response));
            }
            ended.remove(response.getWatchId());
        }
        if (!response.getEventsList().isEmpty()) {
            violations.add("events in a created response: " + StepAnswer.print(response));
        }
    }

    void received(WatchResponse response) {
        responses++;
        if (response.getWatchId() == STREAM_WIDE_ID) {
            receivedStreamWide(response);
            return;
        }
        Watcher watcher = watchers.get(response.getWatchId());
        if (watcher == null && response.getEventsCount() == 0) {
            write(response.getWatchId(), response);
            return;
        }
        if (watcher == null) {
            String when = ended.contains(response.getWatchId()) ? "after its end" : "before its creation";
            violations.add("watcher receives something " + when + ": " + StepAnswer.print(response));
            return;
        }
        for (Event event : response.getEventsList()) {
            watcher.take(event, response);
            write(response.getWatchId(), event);
        }
        fragments += response.getFragment() ? 1 : 0;
        watcher.lastWasFragment = response.getFragment();
        if (response.getCanceled()) {
            overtaken |= response.getCompactRevision() > 0;
            write(response.getWatchId(), response.toBuilder().clearEvents().build());
            watchers.remove(response.getWatchId());
            ended.add(response.getWatchId());
        }
    }

    /**
     * Whether a compaction ended a watcher of the stream. etcd counts such a watcher as behind for ever, and sends no
     * more progress.
     */
    boolean isOvertaken() {
        return overtaken;
    }

    private void receivedStreamWide(WatchResponse response) {
        if (response.getEventsCount() > 0 || response.getCanceled()) {
            violations.add("stream-wide, but neither progress nor a refused creation: " + StepAnswer.print(response));
        }
        long revision = response.getHeader().getRevision();
        if (revision < progressRevision) {
            violations.add("progress went back from " + progressRevision + ": " + StepAnswer.print(response));
        }
        progressRevision = revision;
        watchers.values().forEach(watcher -> watcher.promisedRevision = Math.max(watcher.promisedRevision, revision));
        if (revision == awaitedProgressRevision) {
            awaitedProgressRevision = 0;
            write(STREAM_WIDE_ID, response);
        }
    }

    private void write(long watchId, Message message) {
        messagesById.computeIfAbsent(watchId, id -> new ArrayList<>()).add(Normalizer.normalize(message));
    }

    /**
     * What was received since the last time: events, ends and requested progress, by watch id; violated guarantees; the
     * number of fragments.
     */
    public record Drained(Map<Long, List<Message>> messagesById, List<String> violations, int fragments) {}

    private final class Watcher {
        private final long startRevision;
        private long lastRevision;
        private long promisedRevision;
        private boolean lastWasFragment;
        private long lastResponseNumber;

        Watcher(long startRevision) {
            this.startRevision = startRevision;
        }

        private void take(Event event, WatchResponse response) {
            long revision = event.getKv().getModRevision();
            boolean sameResponse = responses == lastResponseNumber;
            if (revision < lastRevision || (revision == lastRevision && !sameResponse && !lastWasFragment)) {
                violations.add("event of revision " + revision + " after one of " + lastRevision + ": "
                        + StepAnswer.print(response));
            }
            if (revision <= promisedRevision) {
                violations.add(
                        "event after progress " + promisedRevision + " was reported: " + StepAnswer.print(response));
            }
            if (revision < startRevision) {
                violations.add("event before start revision " + startRevision + ": " + StepAnswer.print(response));
            }
            if (response.getHeader().getRevision() < revision) {
                violations.add("header is older than its events: " + StepAnswer.print(response));
            }
            lastRevision = revision;
            lastResponseNumber = responses;
        }
    }
}
