package io.mandate.verify.simulation.store;

import io.mandate.keyspace.api.Event;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.server.watch.WatchSink;
import io.mandate.server.watch.WatchSpec;
import io.mandate.server.watch.WatchStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client that watches all keys of a group, and goes on at another node when its own is gone. It must get every event
 * once, in order (S5). It is often slow.
 */
final class WatchingClient {
    private static final long MILLIS = 1_000_000;
    private static final long WATCH_ID = 1;

    private final Environment environment;
    private final HistoryClients clients;
    private final GroupChecker checker;
    private long nextRevision;
    private @Nullable Stream stream;

    WatchingClient(Environment environment, HistoryClients clients, GroupChecker checker) {
        this.environment = environment;
        this.clients = clients;
        this.checker = checker;
    }

    long nextRevision() {
        return nextRevision;
    }

    void start() {
        nextRevision = checker.firstRevision();
        keepWatching();
    }

    /** Watches, and looks after the stream from time to time. */
    private void keepWatching() {
        Stream present = stream;
        if (present == null || present.isBroken()) {
            stream = null;
            clients.call(environment.anyMachine(), at -> stream = new Stream(at));
        } else {
            present.toggle();
        }
        environment.timeline.in(environment.random.nextLong(300 * MILLIS), this::keepWatching);
    }

    private final class Stream implements WatchSink {
        private final NodeProcess.Group node;
        private final WatchStream watch;
        private boolean ready = true;
        private boolean ended;

        Stream(NodeProcess.Group node) {
            this.node = node;
            this.watch = node.hub().open(this);
            watch.create(WATCH_ID, new WatchSpec(KeyRange.ALL, nextRevision, false, true, true, false));
        }

        /** A node that was removed while it was down may know none of the present members, and serve old data. */
        boolean isBroken() {
            boolean cutOff = !environment.isFaulty() && !node.replica().status().hasLeader();
            return ended || cutOff || !node.process().isRunning();
        }

        void toggle() {
            ready = !ready || !environment.isFaulty();
            if (ready) {
                watch.resumed();
            }
        }

        @Override
        public boolean isReady() {
            return ready;
        }

        @Override
        public void events(long watchId, long revision, List<Event> events) {
            if (stream != this || !checker.isJudged()) {
                return;
            }
            for (Event event : events) {
                int place = (int) (nextRevision - checker.firstRevision());
                if (event.revision() != nextRevision
                        || !event.keyValue().equals(checker.history().get(place).keyValue())) {
                    environment.timeline.violated(
                            "S5", "a watch got " + event + " where revision " + nextRevision + " was next");
                }
                nextRevision = event.revision() + 1;
            }
        }

        @Override
        public void compacted(long watchId, long compactedRevision) {
            if (stream != this || !checker.isJudged()) {
                return;
            }
            ended = true;
            if (compactedRevision <= nextRevision) {
                environment.timeline.violated(
                        "S5",
                        "a watch from revision " + nextRevision + " was ended, as " + compactedRevision
                                + " is compacted");
            }
            nextRevision = Math.max(nextRevision, compactedRevision);
        }

        @Override
        public void created(long watchId, long storeRevision) {}

        @Override
        public void progress(long watchId, long revision) {}

        @Override
        public void streamProgress(long revision) {}

        @Override
        public void canceled(long watchId, long storeRevision) {}
    }
}
