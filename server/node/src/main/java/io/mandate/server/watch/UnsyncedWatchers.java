package io.mandate.server.watch;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.AnswerSize;
import io.mandate.keyspace.api.Event;
import io.mandate.keyspace.api.HistoryPage;
import io.mandate.keyspace.api.HistoryQuery;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.Supplier;

/**
 * The watchers that are behind, and catch up by reading the history. Streams are served round robin, and so are the
 * watchers within a stream: each time one page of bounded size, and a bounded number of pages before the synced
 * watchers are served again. So a slow client, or one that is far behind, delays no other client (etcd #15402, #16839,
 * #17529). Confined to the thread of the {@link WatchHub}.
 */
final class UnsyncedWatchers {
    /**
     * The most events that one run of the hub reads. They take some milliseconds, by which synced watchers may be
     * delayed.
     */
    private static final int EVENTS_PER_RUN_MAX = 4_000;

    /** The size at which a message is sent. A message may be larger, because a revision is never split. */
    private static final long MESSAGE_BYTES_AIM = 1 << 20;

    /** Notified of a watcher's transitions. */
    interface UnsyncedListener {
        void sent(Watcher watcher);

        /** The watcher has caught up with the synced watchers. */
        void caughtUp(Watcher watcher);

        /** The next revision that the watcher would read was compacted. */
        void compacted(Watcher watcher, long compactedRevision);

        /** The watcher's events of its next revision do not fit into a message. */
        void tooLarge(Watcher watcher, long revision);
    }

    private final Supplier<Keyspace> keyspace;
    private final long pageBytesMax;
    private final UnsyncedListener listener;

    /** The streams with unsynced watchers whose client can receive messages. */
    private final SequencedSet<HubStream> readyStreams = new LinkedHashSet<>();

    UnsyncedWatchers(Supplier<Keyspace> keyspace, long pageBytesMax, UnsyncedListener listener) {
        this.pageBytesMax = pageBytesMax;
        this.keyspace = keyspace;
        this.listener = listener;
    }

    void add(Watcher watcher, long nextRevision) {
        watcher.nextRevision = Math.max(watcher.nextRevision, nextRevision);
        watcher.unsynced = true;
        watcher.stream.unsynced.add(watcher);
        resume(watcher.stream);
    }

    void remove(Watcher watcher) {
        watcher.unsynced = false;
        watcher.stream.unsynced.remove(watcher);
    }

    void resume(HubStream stream) {
        if (!stream.unsynced.isEmpty() && stream.isReady()) {
            readyStreams.add(stream);
        }
    }

    /**
     * Whether a watcher can read history now. None can while a snapshot is being loaded; the hub is woken when the load
     * ends.
     */
    boolean hasWork() {
        return !readyStreams.isEmpty() && !keyspace.get().isReleased();
    }

    /**
     * Reads a bounded number of pages.
     *
     * @param syncedRevision the revision up to which the synced watchers have received events
     */
    void read(long syncedRevision) {
        Keyspace source = keyspace.get();
        if (source.isReleased()) {
            return;
        }
        for (int budget = EVENTS_PER_RUN_MAX; budget > 0 && !readyStreams.isEmpty(); ) {
            HubStream stream = readyStreams.getFirst();
            readyStreams.remove(stream);
            if (stream.unsynced.isEmpty() || !stream.isReady()) {
                continue; // resume() adds it when the client can receive more
            }
            Watcher watcher = stream.unsynced.getFirst();
            budget -= watcher.pageEvents;
            stream.unsynced.remove(watcher);
            stream.unsynced.add(watcher); // to the tail of the stream's queue
            readPage(source, watcher, syncedRevision);
            if (!stream.unsynced.isEmpty()) {
                readyStreams.add(stream);
            }
        }
    }

    private void readPage(Keyspace source, Watcher watcher, long syncedRevision) {
        WatchSpec spec = watcher.spec;
        HistoryQuery query =
                new HistoryQuery(spec.keys(), spec.puts(), spec.deletes(), spec.previousKeyValues(), pageBytesMax);
        HistoryPage page = source.history(watcher.nextRevision, query, watcher.pageEvents);
        if (page instanceof HistoryPage.TooLarge tooLarge) {
            if (watcher.stream.sendsLargeRevision(watcher.id, tooLarge.revision(), query)) {
                watcher.nextRevision = tooLarge.revision() + 1;
                listener.sent(watcher);
            } else {
                listener.tooLarge(watcher, tooLarge.revision());
            }
            return;
        }
        if (page instanceof HistoryPage.Compacted compacted) {
            listener.compacted(watcher, compacted.compactedRevision());
            return;
        }
        HistoryPage.Events found = (HistoryPage.Events) page;
        if (sendWhileReady(watcher, found)) {
            watcher.nextRevision = Math.max(watcher.nextRevision, found.nextRevision());
            watcher.pageEvents = Math.min(Watcher.PAGE_EVENTS_MAX, 2 * watcher.pageEvents);
        } else {
            watcher.pageEvents = Math.max(1, watcher.pageEvents / 2);
        }
        if (watcher.nextRevision > syncedRevision) {
            remove(watcher);
            listener.caughtUp(watcher);
        }
    }

    /** Sends a page in messages of bounded size, whole revisions each; returns whether the whole page was sent. */
    private boolean sendWhileReady(Watcher watcher, HistoryPage.Events page) {
        List<Event> wanted = page.events();
        int start = 0;
        long bytes = 0;
        for (int i = 0; i < wanted.size(); i++) {
            boolean newRevision =
                    i > 0 && wanted.get(i).revision() != wanted.get(i - 1).revision();
            if (newRevision && bytes >= MESSAGE_BYTES_AIM) {
                send(watcher, page.storeRevision(), wanted.subList(start, i));
                watcher.nextRevision = wanted.get(i).revision();
                start = i;
                bytes = 0;
                if (!watcher.stream.isReady()) {
                    return false;
                }
            }
            bytes += AnswerSize.of(wanted.get(i));
        }
        if (start < wanted.size()) {
            send(watcher, page.storeRevision(), wanted.subList(start, wanted.size()));
        }
        return true;
    }

    private void send(Watcher watcher, long storeRevision, List<Event> events) {
        watcher.stream.send(sink -> sink.events(watcher.id, storeRevision, events));
        listener.sent(watcher);
    }
}
