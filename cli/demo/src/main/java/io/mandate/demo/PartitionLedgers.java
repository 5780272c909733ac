package io.mandate.demo;

import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.guard.file.FileGuard;
import io.mandate.election.partition.Partition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Counts in a guarded file for each partition, independent of the store of the elections, and reports each step on
 * standard output. {@link #hold} makes all partitions pause between reading and writing: there the process can be
 * stopped at the worst moment. Thread-safe.
 */
final class PartitionLedgers {
    private static final long ENTRY_MILLIS = 400;

    /** Writes on threads that no interruption reaches: the demo shows writes that have already been sent. */
    private static final Executor WRITERS = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "ledger-writer");
        thread.setDaemon(true);
        return thread;
    });

    private final Path directory;
    private volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);

    PartitionLedgers(Path directory) {
        this.directory = directory;
    }

    /** The ledger of a partition. Each entry names its writer and the writer's token. */
    static FileLedger at(Path directory, int partition) {
        return new FileLedger(
                FileGuard.at(directory.resolve("partition-" + partition)).withoutPlainCopy());
    }

    /** From now on, partitions pause between reading and writing. */
    void hold() {
        gate = new CompletableFuture<>();
    }

    /** Ends the pause. */
    void goOn() {
        gate.complete(null);
    }

    /** The work of a partition. */
    void count(Partition partition) throws Exception {
        FileLedger ledger = at(directory, partition.index());
        String writer =
                partition.term().candidate() + " token " + partition.term().token();
        try {
            while (!drainRequestedWithin(partition, ENTRY_MILLIS)) {
                Ledger.Snapshot seen = ledger.read();
                partition.term().requireValid(Duration.ZERO);
                pass(partition.index());
                append(partition, ledger, seen, seen.next(writer));
            }
        } catch (Exception failed) {
            // Work that drains for too long is interrupted, which is not a loss.
            if (!partition.drainRequested().isDone()
                    || partition.drainRequested().isCompletedExceptionally()) {
                report("lost " + partition.index() + " " + failed);
            }
            throw failed;
        }
    }

    private void pass(int partition) {
        CompletableFuture<Void> present = gate;
        if (!present.isDone()) {
            report("holds " + partition);
            present.join();
            // The work is interrupted by now. The demo shows a program that does not check.
            Thread.interrupted();
        }
    }

    private static void append(Partition partition, FileLedger ledger, Ledger.Snapshot seen, String line) {
        try {
            boolean written = CompletableFuture.supplyAsync(
                            () -> ledger.append(UncheckedTerm.of(partition.term()), seen, line), WRITERS)
                    .join();
            report((written ? "wrote " : "missed ") + partition.index() + " " + line);
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof StaleTokenException stale) {
                report("refused " + partition.index() + " " + line);
                throw stale;
            }
            throw failed;
        }
    }

    static void report(String what) {
        synchronized (System.out) {
            System.out.println(what);
            System.out.flush();
        }
    }

    private static boolean drainRequestedWithin(Partition partition, long millis) throws Exception {
        try {
            partition.drainRequested().get(millis, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException notYet) {
            return false;
        }
    }
}
