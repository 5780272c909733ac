package io.mandate.verify.nemesis.worker;

import io.mandate.election.SkippedSlots;
import io.mandate.election.TermEndedException;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.verify.nemesis.worker.Ledgers.Entry;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes what an instance does to its file, a line at a time, so that a kill loses none. Times are those of the
 * machine's monotonic clock. Thread-safe.
 *
 * <pre>
 * term  RESOURCE TOKEN
 * valid RESOURCE TOKEN FROM TO DATE     a check between these times has found the term valid
 * call  RESOURCE TOKEN TIME ID
 * done  RESOURCE TOKEN TIME ID POSITION
 * over  RESOURCE TOKEN                  a guard has not sent a write, because the term was over
 * stale RESOURCE TOKEN                  the resource has refused a write, because it had seen a larger token
 * ran   RESOURCE 0 SLOT                 a run of the job returns
 * skip  RESOURCE 0 FIRST LAST REASON    the job has reported that these slots will not run
 * </pre>
 */
public final class Reporter {
    public static final String SUFFIX = ".events";

    /** The work between a check and its write. A pause that falls into it is what guards are for. */
    private static final Duration WORK = Duration.ofMillis(150);

    private static final Logger LOG = LoggerFactory.getLogger(Reporter.class);

    /** Returns the position of the entry, or 0 if another entry stands for it. */
    interface Write {
        long apply(Entry entry) throws Exception;
    }

    private final OutputStream file;
    private final String instance;
    private final AtomicLong writes = new AtomicLong();

    Reporter(Path file, String instance) throws IOException {
        this.file = new FileOutputStream(file.toFile(), true);
        this.instance = instance;
    }

    void term(String resource, long token) {
        report("term", resource, token);
    }

    void ran(Instant slot) {
        report("ran", Ledgers.RUNS, 0, slot);
    }

    void skipped(SkippedSlots slots) {
        report("skip", Ledgers.RUNS, 0, slots.first(), slots.last(), slots.reason());
    }

    /**
     * Checks, works and writes. Returns false if the check has failed, and throws if the thread is interrupted.
     *
     * @param slot see {@link Entry}
     */
    boolean step(String resource, long token, String slot, BooleanSupplier isValid, Write write)
            throws InterruptedException {
        long beforeNanos = System.nanoTime();
        if (!isValid.getAsBoolean()) {
            return false;
        }
        report("valid", resource, token, beforeNanos, System.nanoTime(), Instant.now());
        workWithoutLooking();
        Entry entry = new Entry(instance + ":" + writes.incrementAndGet(), token, slot);
        report("call", resource, token, System.nanoTime(), entry.id());
        try {
            long position = write.apply(entry);
            if (position > 0) {
                report("done", resource, token, System.nanoTime(), entry.id(), position);
            }
        } catch (StaleTokenException refused) {
            report("stale", resource, token);
        } catch (TermEndedException refused) {
            report("over", resource, token);
        } catch (Exception failed) {
            LOG.info("write {} to {} failed: {}", entry.id(), resource, failed.toString());
        }
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return true;
    }

    /** As code that computes, it does not notice an interrupt. */
    private static void workWithoutLooking() {
        new CompletableFuture<Boolean>()
                .completeOnTimeout(true, WORK.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private synchronized void report(Object... words) {
        String line = Stream.of(words).map(Object::toString).collect(Collectors.joining(" ", "", "\n"));
        try {
            file.write(line.getBytes(StandardCharsets.UTF_8));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
