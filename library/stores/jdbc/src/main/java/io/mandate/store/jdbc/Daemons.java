package io.mandate.store.jdbc;

/** Creates daemon threads for JDBC calls, which can hang in the driver and must not keep the JVM from exiting. */
final class Daemons {
    private Daemons() {}

    static Thread of(Runnable task, String name) {
        Thread thread = new Thread(null, task, name, 0, false);
        thread.setDaemon(true);
        return thread;
    }

    static Thread start(Runnable task, String name) {
        Thread thread = of(task, name);
        thread.start();
        return thread;
    }
}
