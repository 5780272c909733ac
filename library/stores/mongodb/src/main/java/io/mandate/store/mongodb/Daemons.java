package io.mandate.store.mongodb;

import java.util.concurrent.ThreadFactory;

/** Creates named daemon threads, so that the store does not keep the JVM from exiting. */
final class Daemons {
    private Daemons() {}

    static ThreadFactory named(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }
}
