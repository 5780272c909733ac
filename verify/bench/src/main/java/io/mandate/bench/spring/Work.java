package io.mandate.bench.spring;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowCallbackHandler;
import org.springframework.transaction.support.TransactionTemplate;

/** The work that is timed within a job. The job waits for it in its run, so the time of scheduling is left out. */
class Work {
    /** How many items are handled side by side. */
    static final int THREADS = 4;

    private static final Duration WAIT_OF_ITEM = Duration.ofMillis(2);

    /** How a job commits its items, and reads. */
    interface Units {
        void each(int count, int threads, IntConsumer item);
    }

    private final Map<String, BlockingQueue<Consumer<Units>>> waiting = new ConcurrentHashMap<>();
    private final AtomicLong read = new AtomicLong();
    private final JdbcTemplate jdbc;
    private final TransactionTemplate transactions;

    Work(JdbcTemplate jdbc, TransactionTemplate transactions) {
        this.jdbc = jdbc;
        this.transactions = transactions;
    }

    private BlockingQueue<Consumer<Units>> of(String job) {
        return waiting.computeIfAbsent(job, _ -> new LinkedBlockingQueue<>());
    }

    /** Does the job's next work, with a transaction for each item. */
    void serve(String job) {
        serve(job, this::inTransactions);
    }

    void serve(String job, Units units) {
        try {
            of(job).take().accept(units);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void inTransactions(int count, int threads, IntConsumer item) {
        IntConsumer one = number -> transactions.executeWithoutResult(_ -> item.accept(number));
        if (threads == 1) {
            IntStream.range(0, count).forEach(one);
            return;
        }
        try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
            IntStream.range(0, count).forEach(number -> pool.execute(() -> one.accept(number)));
        }
    }

    /** Returns the milliseconds that the job takes for the work. */
    double time(String job, String what, int size) {
        CompletableFuture<Double> millis = new CompletableFuture<>();
        of(job).add(units -> millis.completeAsync(() -> timed(units, what, size), Runnable::run));
        return millis.join();
    }

    private double timed(Units units, String what, int size) {
        long beganNanos = System.nanoTime();
        switch (what) {
            case "row" -> units.each(size, 1, this::update);
            case "side" ->
                units.each(size, THREADS, item -> {
                    update(item);
                    LockSupport.parkNanos(WAIT_OF_ITEM.toNanos());
                });
            case "read" -> units.each(1, 1, _ -> read(size));
            default -> throw new IllegalArgumentException(what);
        }
        return (System.nanoTime() - beganNanos) / 1e6;
    }

    void update(int item) {
        jdbc.update("UPDATE item SET amount = amount + 1 WHERE id = ?", item % Database.ITEMS + 1);
    }

    private void read(int rows) {
        RowCallbackHandler sum = row -> read.addAndGet(
                row.getLong("id") + row.getInt("amount") + row.getString("name").length());
        jdbc.query("SELECT id, amount, name FROM line WHERE id <= ?", sum, rows);
    }
}
