package io.mandate.store.zookeeper;

import io.mandate.election.store.Watch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Provides lasting watches on records, on top of ZooKeeper's one-shot watches. After each event, it sets the next watch
 * before it runs the callbacks, so that no change after their reads is missed. Thread-safe.
 */
final class RecordWatches implements Watcher {
    private static final long PAUSE_SECONDS_AFTER_REFUSAL = 1;

    private final Set<String> refused = ConcurrentHashMap.newKeySet();
    private final Map<String, List<Runnable>> callbacks = new HashMap<>();

    /** The current client, which {@link #begin} sets for each new connection. */
    private volatile @Nullable ZooKeeper client;

    /** Calls back when a znode may have changed, and at the beginning of each connection. */
    Watch add(String path, Runnable changed) {
        synchronized (this) {
            callbacks.computeIfAbsent(path, unwatched -> new ArrayList<>()).add(changed);
        }
        watchNextChange(path);
        return () -> remove(path, changed);
    }

    private synchronized void remove(String path, Runnable changed) {
        callbacks.computeIfPresent(path, (watched, all) -> {
            all.remove(changed);
            return all.isEmpty() ? null : all;
        });
    }

    private synchronized List<Runnable> callbacks(String path) {
        return List.copyOf(callbacks.getOrDefault(path, List.of()));
    }

    void begin(ZooKeeper connected) {
        client = connected;
        List<String> paths;
        synchronized (this) {
            paths = List.copyOf(callbacks.keySet());
        }
        paths.forEach(this::watchNextChange);
    }

    /**
     * Sets the next watch on a znode that has changed. Events without a path concern the connection and are ignored,
     * because {@link #begin} is called for each new connection.
     */
    @Override
    public void process(WatchedEvent event) {
        if (event.getPath() != null) {
            watchNextChange(event.getPath());
        }
    }

    private void watchNextChange(String path) {
        ZooKeeper present = client;
        if (present != null && !callbacks(path).isEmpty()) {
            present.exists(path, this, this::watched, null);
        }
    }

    /**
     * Runs the callbacks once a watch is set, or retries later if the server has refused it, for example under
     * overload. After a lost connection, {@link #begin} sets the watch instead.
     */
    private void watched(int result, String path, @Nullable Object context, @Nullable Stat stat) {
        Code code = Failures.codeOf(result);
        if (code == Code.OK || code == Code.NONODE) {
            callbacks(path).forEach(Runnable::run);
        } else if (code != Code.CONNECTIONLOSS && code != Code.SESSIONEXPIRED && refused.add(path)) {
            CompletableFuture.delayedExecutor(PAUSE_SECONDS_AFTER_REFUSAL, TimeUnit.SECONDS)
                    .execute(() -> {
                        refused.remove(path);
                        watchNextChange(path);
                    });
        }
    }
}
