package io.mandate.server.watch;

import io.mandate.keyspace.api.AnswerSize;
import io.mandate.keyspace.api.Event;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Filters a list of events by the options of a watch. The results are cached, so watchers with the same options share
 * one list.
 */
final class Selections {
    private static final int OPTIONS_COUNT = 8;

    private final List<Event> events;
    private final @Nullable List<Event>[] byOptions = newArray();
    private final long[] bytesByOptions = new long[OPTIONS_COUNT];

    Selections(List<Event> events) {
        this.events = events;
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // Java has no arrays of a generic type
    private static @Nullable List<Event>[] newArray() {
        return new List[OPTIONS_COUNT];
    }

    /** The events that {@code spec} selects, without the previous key-value unless it was requested. */
    List<Event> of(WatchSpec spec) {
        int options = optionsOf(spec);
        List<Event> selected = byOptions[options];
        if (selected == null) {
            selected = select(spec);
            byOptions[options] = selected;
            for (Event event : selected) {
                bytesByOptions[options] += AnswerSize.of(event);
            }
        }
        return selected;
    }

    /** The size of the events that {@link #of} has returned for {@code spec}. */
    long bytesOf(WatchSpec spec) {
        return bytesByOptions[optionsOf(spec)];
    }

    private static int optionsOf(WatchSpec spec) {
        return (spec.puts() ? 1 : 0) + (spec.deletes() ? 2 : 0) + (spec.previousKeyValues() ? 4 : 0);
    }

    private List<Event> select(WatchSpec spec) {
        List<Event> selected = new ArrayList<>(events.size());
        for (Event event : events) {
            if (event.type() == Event.Type.PUT ? spec.puts() : spec.deletes()) {
                selected.add(
                        spec.previousKeyValues() || event.previous() == null
                                ? event
                                : new Event(event.type(), event.keyValue(), null));
            }
        }
        return List.copyOf(selected); // shared by several watchers
    }
}
