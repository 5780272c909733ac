package io.mandate.verify.programs.jobs;

import io.mandate.election.DistributedLock;
import io.mandate.election.Election;
import io.mandate.election.job.JdbcJob;
import io.mandate.verify.programs.Programs;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import javax.sql.DataSource;

/**
 * The job "close" holds a lock across its pieces, and other jobs wait for that lock within their transactions. The
 * argument names the lock, the size of the pool and the number of waiting jobs. The pool has a connection for each job.
 */
final class SharedLock {
    private interface Acquisition {
        AutoCloseable acquire() throws Exception;
    }

    private record Sides(Acquisition ofHolder, Acquisition ofWaiter) {
        Sides(Acquisition ofBoth) {
            this(ofBoth, ofBoth);
        }
    }

    private SharedLock() {}

    @SuppressWarnings("try")
    public static void main(String[] args) throws Exception {
        String[] words = args[1].split("-", -1);
        Shop shop = new Shop(args[0]);
        Sides lock = lock(shop, words[0]);
        DataSource pool = shop.pool(Integer.parseInt(words[1]));
        List<String> waiters = List.of("refund", "reprice").subList(0, Integer.parseInt(words[2]));
        Election election = shop.join();
        CountDownLatch oneWaits = new CountDownLatch(1);

        Shop.once(election, "close", JdbcJob.guardedInPieces("close", pool, (pieces, slot) -> {
            try (AutoCloseable held = lock.ofHolder.acquire()) {
                pieces.once("first", connection -> Shop.book(connection, "ledger", "first piece"));
                oneWaits.await();
                for (String waiter : waiters) {
                    Programs.await(() -> shop.is(waiter, job -> job.running().isPresent()));
                }
                pieces.once("second", connection -> Shop.book(connection, "ledger", "second piece"));
            }
        }));
        Programs.await(() -> !shop.booked("ledger").isEmpty());
        for (String waiter : waiters) {
            Shop.once(election, waiter, JdbcJob.guarded(waiter, pool, (connection, slot) -> {
                oneWaits.countDown();
                try (AutoCloseable held = lock.ofWaiter.acquire()) {
                    Shop.book(connection, "ledger", waiter);
                }
            }));
        }

        boolean ends = Shop.comes(() -> shop.booked("ledger").size() >= 2 + waiters.size());
        System.out.println("the jobs " + (ends ? "end" : "hang") + " with " + shop.booked("ledger"));
        Shop.end();
    }

    private static Sides lock(Shop shop, String kind) {
        return switch (kind) {
            case "distributed" -> new Sides(distributed(shop)::acquire);
            case "future" -> {
                DistributedLock lock = distributed(shop);
                yield new Sides(() -> lock.acquireAsync().get());
            }
            case "reentrant" -> new Sides(of(new ReentrantLock()));
            case "readWrite" -> {
                ReadWriteLock lock = new ReentrantReadWriteLock();
                yield new Sides(of(lock.readLock()), of(lock.writeLock()));
            }
            case "semaphore" -> {
                Semaphore permit = new Semaphore(1);
                yield new Sides(() -> {
                    permit.acquire();
                    return permit::release;
                });
            }
            case "advisory" -> new Sides(() -> advisory(shop));
            default -> throw new IllegalArgumentException(kind);
        };
    }

    private static DistributedLock distributed(Shop shop) {
        return Programs.shop(shop.store).name("ledger").lock();
    }

    private static Acquisition of(Lock lock) {
        return () -> {
            lock.lockInterruptibly();
            return lock::unlock;
        };
    }

    /** The lock has a session of its own, whose end releases the lock. */
    private static AutoCloseable advisory(Shop shop) throws SQLException {
        Connection session = DriverManager.getConnection(shop.url);
        Shop.execute(session, "SELECT pg_advisory_lock(hashtext(current_user))");
        return session;
    }
}
