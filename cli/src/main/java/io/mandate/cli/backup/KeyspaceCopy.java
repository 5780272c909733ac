package io.mandate.cli.backup;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.mandate.cli.client.MemberFailure;
import io.mandate.cli.client.ResumingWatch;
import io.mandate.cli.output.Progress;
import io.mandate.etcdapi.Event;
import io.mandate.etcdapi.KeyValue;
import io.mandate.etcdapi.RangeRequest;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Copies a range of keys from one store to another, and keeps the copy in sync. It starts a watch on the source, and
 * then compares the two stores page by page, while it also writes the changes that the watch reports. Afterwards it
 * writes only those changes. Whenever the watch ends, the procedure starts again, and only differences are written.
 * Confined to one thread.
 *
 * <p>The pages are read at different revisions, but the watch delivers every later change, so the stores are equal once
 * the watch has passed the revision of the last page. In each round, the copy reads the source's current revision, and
 * counts as in sync when the watch has reached it.
 *
 * <p>The copy pins no revision, so a compaction of the source cannot stop it. If a store is rolled back or somebody
 * else changes the copied keys, the copy ends instead of repairing the destination, which may have the only intact
 * data.
 */
final class KeyspaceCopy {
    private static final long ROUND_MILLIS = 500;
    private static final long BETWEEN_PAGES_MILLIS = 1;

    /** A key and value up to this size fit into a request of every store. */
    private static final int ALWAYS_FITTING_BYTES = 256;

    private final CopiedStore source;
    private final CopyWriter writer;
    private final boolean withLeases;
    private final Consumer<String> notices;

    /** The latest change that was copied. */
    private @Nullable Event latestChange;

    private KeyValue largest = KeyValue.getDefaultInstance();
    private long keysRead;
    private long lastInSync;
    private String lastAdvice = "";

    KeyspaceCopy(CopiedStore source, CopyWriter writer, boolean withLeases, Consumer<String> notices) {
        this.source = source;
        this.writer = writer;
        this.withLeases = withLeases;
        this.notices = notices;
    }

    /**
     * Copies the range, and then its changes.
     *
     * @param progress shows how far the keys have been read
     * @param inSync is called with the revision whenever the copy is in sync with a newer revision, and returns whether
     *     to go on
     */
    void run(Progress progress, LongPredicate inSync) throws InterruptedException {
        try (progress) {
            source.orEnd(() -> findLargest(progress));
            writer.begin();
            while (!attempt(progress, inSync)) {
                TimeUnit.MILLISECONDS.sleep(ROUND_MILLIS);
            }
        } catch (CancellationException interrupted) {
            throw new InterruptedException();
        }
    }

    private void findLargest(Progress progress) {
        keysRead = 0;
        source.forEachPage(source.keys(), CopiedStore.PAGE_KEYS_FEW, false, (page, covered) -> {
            for (KeyValue kv : page.getKvsList()) {
                if ((withLeases || kv.getLease() == 0) && bytes(kv) > bytes(largest)) {
                    largest = kv;
                }
            }
            show(progress, "checking", page.getKvsCount(), page.getCount());
        });
    }

    private static long bytes(KeyValue kv) {
        return (long) kv.getKey().size() + kv.getValue().size();
    }

    /**
     * Shows the progress after a page. A page's response counts all keys from its first key to the end of the range,
     * which gives the total.
     */
    private void show(Progress progress, String step, long keysOfPage, long keysFromPageOn) {
        progress.count(step, keysRead + keysOfPage, keysRead + keysFromPageOn, "keys");
        keysRead += keysOfPage;
    }

    /**
     * Copies under one watch. Returns true when {@code inSync} has ended the copy, and false after a transient failure
     * of the source, in which case the caller tries again.
     */
    private boolean attempt(Progress progress, LongPredicate inSync) {
        Status failure;
        try {
            Channel member = source.client().awaitAble(true, notices).channel();
            try (SourceWatch watch = new SourceWatch(source, member, source.revision())) {
                watch.start();
                compare(watch, progress);
                follow(watch, inSync);
                return true;
            }
        } catch (SourceFailure failed) {
            failure = failed.status();
        } catch (StatusRuntimeException failed) {
            failure = failed.getStatus();
        }
        if (!ResumingWatch.isWorthResuming(failure) && failure.getCode() != Status.Code.DEADLINE_EXCEEDED) {
            throw source.failed(failure);
        }
        progress.clear();
        notices.accept("copy interrupted, all keys will be compared again: " + MemberFailure.words(failure));
        return false;
    }

    private void compare(SourceWatch watch, Progress progress) {
        requireSameHistory();
        writer.requireUnchanged();
        if (bytes(largest) > ALWAYS_FITTING_BYTES) {
            // Write the largest entry first, so that a destination whose request limit is too low refuses it before
            // anything has changed there.
            writer.write(List.of(CopyWriter.put(largest)));
            largest = KeyValue.getDefaultInstance();
        }
        raiseAbove(watch.reached());
        keysRead = 0;
        source.forEachPage(source.keys(), CopiedStore.PAGE_KEYS_MANY, false, (page, covered) -> {
            requireSameHistory();
            page.getKvsList().forEach(kv -> remember(CopyWriter.put(kv)));
            writer.reconcile(covered, page.getKvsList());
            write(watch.take(BETWEEN_PAGES_MILLIS));
            show(progress, "copying", page.getKvsCount(), page.getCount());
        });
        progress.clear();
    }

    private void follow(SourceWatch watch, LongPredicate inSync) {
        while (true) {
            long goal = source.revision();
            do {
                watch.requestProgress();
                write(watch.take(ROUND_MILLIS));
            } while (watch.reached() < goal);
            boolean isNew = watch.reached() > lastInSync;
            if (isNew) {
                requireSameHistory();
                raiseAbove(watch.reached());
            }
            writer.requireUnchanged();
            if (isNew && !inSync.test(watch.reached())) {
                return;
            }
            lastInSync = watch.reached();
        }
    }

    private void write(List<Event> events) {
        if (!events.isEmpty()) {
            requireSameHistory();
            events.forEach(this::remember);
        }
        writer.write(events);
    }

    private void remember(Event event) {
        if (latestChange == null
                || event.getKv().getModRevision() >= latestChange.getKv().getModRevision()) {
            latestChange = event;
        }
    }

    /**
     * Throws if the source's history lacks the latest change that was copied, which shows that the source was restored.
     * The other checks can miss that: a restored etcd can have its old cluster id and a later revision, and a proxy can
     * keep the watch open.
     */
    private void requireSameHistory() {
        Event change = latestChange;
        if (change == null) {
            return;
        }
        KeyValue kv = change.getKv();
        try {
            List<KeyValue> then = source.range(
                            RangeRequest.newBuilder().setKey(kv.getKey()).setRevision(kv.getModRevision()))
                    .getKvsList();
            if (!then.equals(change.getType() == Event.EventType.PUT ? List.of(kv) : List.of())) {
                throw source.replaced("its revision " + kv.getModRevision() + " is not the change that was copied");
            }
        } catch (StatusRuntimeException failed) {
            if (failed.getStatus().getCode() != Status.Code.OUT_OF_RANGE) {
                throw failed;
            }
            // The revision is either compacted, which proves nothing, or in the future. In that case, reading the
            // current revision throws, because the revision has fallen.
            source.revision();
        }
    }

    private void raiseAbove(long revision) {
        writer.raiseAbove(revision).filter(advice -> !advice.equals(lastAdvice)).ifPresent(advice -> {
            lastAdvice = advice;
            notices.accept("the destination's revisions, and so its fencing tokens, are below the source's. Before"
                    + " elections move there, note: " + advice);
        });
    }
}
