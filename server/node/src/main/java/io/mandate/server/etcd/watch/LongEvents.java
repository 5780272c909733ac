package io.mandate.server.etcd.watch;

import io.mandate.etcdapi.WatchResponse;
import io.mandate.keyspace.api.AnswerSize;
import io.mandate.keyspace.api.Event;
import io.mandate.keyspace.api.Outcome;
import io.mandate.server.etcd.call.EtcdErrors;
import io.mandate.server.etcd.call.ResponseTranslation;
import io.mandate.server.memory.LongMessage;
import java.util.ArrayList;
import java.util.List;

/**
 * Translates the watch events of a very large revision into messages that are encoded while they are sent, so that the
 * whole response is never in memory.
 */
final class LongEvents {
    private LongEvents() {}

    /**
     * Returns the events as one message, or as several fragments if they exceed {@code fragmentBytesMax}. A single
     * event is never split.
     *
     * @param others the response without its events
     * @param events empty if the revision has been compacted; this method then throws etcd's error for that
     */
    static List<LongMessage> of(WatchResponse others, List<Event> events, long fragmentBytesMax) {
        if (events.isEmpty()) {
            throw EtcdErrors.of(Outcome.Refused.Reason.REVISION_COMPACTED).asRuntimeException();
        }
        List<LongMessage> messages = new ArrayList<>();
        int start = 0;
        long bytes = 0;
        for (int i = 0; i < events.size(); i++) {
            long eventBytes = AnswerSize.of(events.get(i));
            if (i > start && bytes + eventBytes > fragmentBytesMax) {
                messages.add(message(others.toBuilder().setFragment(true).build(), events.subList(start, i)));
                start = i;
                bytes = 0;
            }
            bytes += eventBytes;
        }
        messages.add(message(others, events.subList(start, events.size())));
        return messages;
    }

    private static LongMessage message(WatchResponse others, List<Event> events) {
        return LongMessage.of(others, WatchResponse.EVENTS_FIELD_NUMBER, events, ResponseTranslation::event);
    }
}
