package io.mandate.bench.elections;

import com.zaxxer.hikari.HikariDataSource;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * ShedLock has no queue: a scheduled method tries the lock, and skips its run without it. So each candidate tries every
 * second by default. The holder extends the lock when half its time is over, as ShedLock's
 * {@code KeepAliveLockProvider} does for locks of 30 s and more.
 */
final class ShedLockHost implements Host {
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final int THREADS = 8;
    private static final String TABLE = "CREATE TABLE IF NOT EXISTS shedlock (name VARCHAR(64) PRIMARY KEY,"
            + " lock_until TIMESTAMP NOT NULL, locked_at TIMESTAMP NOT NULL, locked_by VARCHAR(255) NOT NULL)";

    private final HikariDataSource pool = new HikariDataSource();
    private final ScheduledExecutorService scheduler = Executors.newScheduledThreadPool(THREADS);
    private final LockProvider locks;
    private final Duration ttl;
    private final Duration period;

    ShedLockHost(String address, Duration ttl) {
        this(address, ttl, PERIOD);
    }

    ShedLockHost(String address, Duration ttl, Duration period) {
        this.period = period;
        this.ttl = ttl;
        pool.setJdbcUrl(address);
        pool.setMaximumPoolSize(THREADS);
        pool.setMinimumIdle(1);
        JdbcTemplate database = new JdbcTemplate(pool);
        // Hosts that start together must not race for the table.
        database.execute("SELECT pg_advisory_xact_lock(0); " + TABLE);
        locks = new JdbcTemplateLockProvider(JdbcTemplateLockProvider.Configuration.builder()
                .withJdbcTemplate(database)
                .usingDbTime()
                .build());
    }

    /** A method that is scheduled with a fixed delay, and what it does with its lock. */
    private final class ScheduledMethod implements Candidate {
        private final String election;
        private final Runnable leads;
        private final Future<?> schedule;
        private Optional<SimpleLock> lock = Optional.empty();
        private long lockedNanos;
        private boolean closed;

        ScheduledMethod(String election, Runnable leads) {
            this.election = election;
            this.leads = leads;
            long periodMillis = period.toMillis();
            this.schedule = scheduler.scheduleWithFixedDelay(
                    this::run, ThreadLocalRandom.current().nextLong(periodMillis), periodMillis, TimeUnit.MILLISECONDS);
        }

        private synchronized void run() {
            if (closed) {
                return;
            }
            long nowNanos = System.nanoTime();
            if (lock.isEmpty()) {
                lock = locks.lock(new LockConfiguration(Instant.now(), election, ttl, Duration.ZERO));
                lockedNanos = nowNanos;
                lock.ifPresent(taken -> leads.run());
            } else if (nowNanos - lockedNanos > ttl.toNanos() / 2) {
                lock = lock.get().extend(ttl, Duration.ZERO);
                lockedNanos = nowNanos;
            }
        }

        @Override
        public synchronized void close() {
            closed = true;
            schedule.cancel(false);
            lock.ifPresent(SimpleLock::unlock);
        }
    }

    @Override
    public Candidate campaign(String election, Runnable leads) {
        return new ScheduledMethod(election, leads);
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
        pool.close();
    }
}
