package io.mandate.election.internal.run;

import java.sql.Connection;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A connection that its thread has closed, and that a guard keeps out of the pool for that thread's next borrowing. It
 * goes back as soon as anybody else asks that pool, and none is kept while somebody is asking a pool. Thread-safe.
 */
public abstract class KeptConnection {
    private static final Map<Thread, KeptConnection> ALL = new ConcurrentHashMap<>();

    /**
     * How many threads are asking a pool. A borrower counts itself and then looks for kept connections, and a keeper
     * does both in the other order, so at least one of them sees the other.
     */
    private static final AtomicInteger BORROWERS = new AtomicInteger();

    protected final DataSource source;
    private final Thread keeper = Thread.currentThread();
    private boolean isKept;

    protected KeptConnection(DataSource source) {
        this.source = source;
    }

    /** Returns the connection to its pool, within a limited time. Never throws. */
    protected abstract void close();

    static Connection borrow(DataSource source, Callable<Connection> open) throws Exception {
        BORROWERS.incrementAndGet();
        try {
            if (!ALL.isEmpty()) {
                ALL.values().stream().filter(kept -> kept.source == source).forEach(KeptConnection::makeWay);
            }
            return open.call();
        } finally {
            BORROWERS.decrementAndGet();
        }
    }

    /**
     * Giving back takes a request. Another thread must not wait for it, because the connection may have gone silent.
     */
    private void makeWay() {
        if (keeper == Thread.currentThread()) {
            giveBack();
        } else {
            giveBackOnNewThread();
        }
    }

    protected final void giveBackOnNewThread() {
        Thread.ofVirtual().inheritInheritableThreadLocals(false).start(this::giveBack);
    }

    /** Returns when these connections are in their pools, also if another thread has begun to give them back. */
    public static void giveBackIf(Predicate<KeptConnection> which) {
        if (!ALL.isEmpty()) {
            ALL.values().stream().filter(which).forEach(KeptConnection::giveBack);
        }
    }

    public static @Nullable KeptConnection ofThisThread() {
        return ALL.get(Thread.currentThread());
    }

    /** Keeps the connection, or else gives it back. */
    public final void keep() {
        synchronized (this) {
            isKept = true;
        }
        KeptConnection earlier = ALL.put(keeper, this);
        if (earlier != null) {
            earlier.giveBack();
        }
        if (BORROWERS.get() > 0) {
            giveBack();
        }
    }

    /** Returns whether the caller now has the connection. */
    public final synchronized boolean take() {
        boolean was = isKept;
        isKept = false;
        ALL.remove(keeper, this);
        return was;
    }

    public final synchronized void giveBack() {
        if (isKept) {
            try {
                close();
            } finally {
                take();
            }
        }
    }
}
