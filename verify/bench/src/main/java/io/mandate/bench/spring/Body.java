package io.mandate.bench.spring;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.springframework.jdbc.core.JdbcTemplate;

/** What each scheduled job of a {@link Shop} does. */
public final class Body implements Runnable {
    /** What a run consists of. */
    enum Kind {
        EMPTY,
        WRITES,
        /** The run writes, says so, and never ends. */
        HANGS
    }

    final AtomicLong runs = new AtomicLong();
    volatile Kind kind = Kind.EMPTY;
    private final JdbcTemplate jdbc;

    Body(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    @Override
    public void run() {
        Kind present = kind;
        if (present != Kind.EMPTY) {
            jdbc.update("INSERT INTO ran VALUES (?)", ProcessHandle.current().pid());
        }
        runs.incrementAndGet();
        if (present == Kind.HANGS) {
            System.out.println("hangs");
            while (!Thread.interrupted()) {
                LockSupport.park();
            }
        }
    }
}
