package io.mandate.store.jdbc;

/** Threads that may hang in a driver, and so must not keep the JVM from ending. */
final class Daemons {
    private Daemons() {}

    static Thread of(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    static Thread start(Runnable task, String name) {
        Thread thread = of(task, name);
        thread.start();
        return thread;
    }
}
