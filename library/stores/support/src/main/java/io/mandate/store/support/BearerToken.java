package io.mandate.store.support;

import io.mandate.election.store.StoreException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The token that requests carry. Most last for an hour, and their source replaces them in time, as the kubelet does for
 * pods. So the source is asked every minute. Thread-safe.
 */
public final class BearerToken {
    private static final long FRESH_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Java's HTTP client quotes any other header in its exception, and the token would be logged. */
    private static final Pattern VISIBLE = Pattern.compile("[!-~]*");

    private record Read(String token, long nanos) {}

    private final String server;
    private final Supplier<String> source;
    private final ReentrantLock reading = new ReentrantLock();
    private volatile @Nullable Read last;

    /**
     * Asks for no token yet.
     *
     * @param server in messages
     * @param source may block, and is called by one thread at a time. A token with other than visible ASCII characters
     *     counts as its failure; blanks around it are removed
     */
    public BearerToken(String server, Supplier<String> source) {
        this.server = server;
        this.source = source;
    }

    /**
     * The present token. The first call waits for the source. Later one call does at a time, and the others get the
     * last token, which is also used for another minute if the source fails.
     *
     * @throws StoreException if there is no token yet and the source fails
     */
    public String get() {
        Read present = last;
        if (present == null) {
            return instead("");
        }
        if (System.nanoTime() - present.nanos < FRESH_NANOS || !reading.tryLock()) {
            return present.token;
        }
        try {
            return read();
        } catch (StoreException failed) {
            // The last token may still do. If it does not, the server refuses it, and this failure is seen then.
            last = new Read(present.token, System.nanoTime());
            return present.token;
        } finally {
            reading.unlock();
        }
    }

    /**
     * The token after one that the server has refused; the same again if the source has no other. Waits for the source.
     *
     * @throws StoreException if the source fails
     */
    public String instead(String refused) {
        reading.lock();
        try {
            Read present = last;
            return present == null || present.token.equals(refused) ? read() : present.token;
        } finally {
            reading.unlock();
        }
    }

    private String read() {
        try {
            String token = source.get().strip();
            if (!VISIBLE.matcher(token).matches()) {
                throw new IllegalStateException("the token has blanks or other characters that tokens have not");
            }
            last = new Read(token, System.nanoTime());
            return token;
        } catch (RuntimeException failed) {
            throw new StoreException(
                    "the source of the token for " + server + " has failed: " + failed.getMessage(), failed);
        }
    }
}
