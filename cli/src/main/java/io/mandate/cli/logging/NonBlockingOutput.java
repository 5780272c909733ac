package io.mandate.cli.logging;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * An output stream that keeps a stalled log from blocking the threads that write to it. A node's log is often on the
 * same disk as its data, or in a pipe, and a node that waited for the log could neither hand over nor stop.
 * Thread-safe.
 *
 * <p>A background thread writes each line while the caller waits, so no line is lost when the process ends. If a write
 * takes too long, callers stop waiting until the output has caught up. Lines are buffered meanwhile, up to a limit.
 */
public final class NonBlockingOutput extends OutputStream {
    static final int WAITING_BYTES_MAX = 1 << 20;
    private static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private final OutputStream target;

    /** The lines that are not yet written. The head of the queue is the line being written. */
    private final Queue<byte[]> waiting = new ArrayDeque<>();

    private int waitingBytes;
    private long dropped;
    private boolean behind;

    private NonBlockingOutput(OutputStream target) {
        this.target = target;
    }

    /** Starts the thread, which lives as long as the process. */
    public static NonBlockingOutput to(OutputStream target) {
        NonBlockingOutput output = new NonBlockingOutput(target);
        Thread writer = new Thread(output::writeAll, "log-output");
        writer.setDaemon(true);
        writer.start();
        return output;
    }

    @Override
    public void write(int oneByte) {
        write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        if (waitingBytes >= WAITING_BYTES_MAX) {
            dropped++;
            return;
        }
        add(Arrays.copyOfRange(bytes, offset, offset + length));
        long deadlineNanos = System.nanoTime() + WAIT_NANOS_MAX;
        try {
            while (!behind && !waiting.isEmpty()) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
                behind = !waiting.isEmpty() && System.nanoTime() - deadlineNanos >= 0;
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits until all lines are written or the time is over. Call it before the process ends. */
    public synchronized void drain(long millisMax) {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millisMax);
        try {
            while (!waiting.isEmpty() && deadlineNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void add(byte[] line) {
        waiting.add(line);
        waitingBytes += line.length;
        notifyAll();
    }

    private void writeAll() {
        try {
            while (true) {
                byte[] line = next();
                try {
                    target.write(line);
                    target.flush();
                } catch (IOException ignored) {
                    // There is nowhere to report it, and the next line may succeed.
                }
                written();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized byte[] next() throws InterruptedException {
        while (waiting.isEmpty()) {
            wait();
        }
        return waiting.element();
    }

    private synchronized void written() {
        waitingBytes -= waiting.remove().length;
        if (waiting.isEmpty() && dropped > 0) {
            add(("log-lines-dropped count=" + dropped + "\n").getBytes(StandardCharsets.UTF_8));
            dropped = 0;
        }
        behind &= !waiting.isEmpty();
        notifyAll();
    }
}
