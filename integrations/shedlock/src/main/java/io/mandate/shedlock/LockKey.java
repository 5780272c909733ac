package io.mandate.shedlock;

import io.mandate.election.guard.Guard;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.support.LockException;
import net.javacrumbs.shedlock.support.Utils;

/**
 * One acquisition's view of a lock in the store. The key's value is the end of the lock, the host, and an id of the
 * acquisition. Each acquisition creates the key anew, so its creation is a fencing token as that of a candidate (E1).
 * Not thread-safe.
 */
final class LockKey {
    private static final int NAME_BYTES_MAX = 200;

    private final LeaseStore store;
    private final String name;
    private final String key;
    private final String holder = "\t" + Utils.getHostname() + "\t" + UUID.randomUUID();
    private long version;
    private long creation;

    LockKey(LeaseStore store, String name) {
        Guard.requireName("name of a lock", name);
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > NAME_BYTES_MAX) {
            throw new IllegalArgumentException("the name of lock '" + name + "' has " + bytes + " bytes, more than "
                    + NAME_BYTES_MAX + ": shorten it");
        }
        this.store = store;
        this.name = name;
        // A directory of its own: stores without leases keep a directory in one record.
        this.key = "shedlock/" + URLEncoder.encode(name, StandardCharsets.UTF_8) + "/lock";
    }

    long token() {
        return creation;
    }

    boolean acquire(Instant end) {
        Entry present = await(store.read(key)).orElse(null);
        if (present != null) {
            if (endOf(present).isAfter(ClockProvider.now())) {
                return false;
            }
            // A delete cannot depend on the version, so this write decides the race with an extension.
            if (write(present.version(), Instant.EPOCH)) {
                await(store.delete(key, creation));
            }
        }
        return write(0, end);
    }

    /** False if another has taken the lock. */
    boolean moveEnd(Instant end) {
        return write(version, end);
    }

    void release(Instant notBefore) {
        if (notBefore.isAfter(ClockProvider.now())) {
            moveEnd(notBefore);
        } else {
            await(store.delete(key, creation));
        }
    }

    private boolean write(long expectedVersion, Instant end) {
        CasResult result = await(store.compareAndSet(key, expectedVersion, end + holder, 0));
        if (result instanceof CasResult.Written written) {
            version = written.entry().version();
            creation = written.entry().creation();
            return true;
        }
        // A write of this acquisition took effect, and its answer was lost.
        return result instanceof CasResult.Refused refused
                && refused.present() != null
                && refused.present().value().endsWith(holder)
                && write(refused.present().version(), end);
    }

    private Instant endOf(Entry entry) {
        try {
            return Instant.parse(entry.value().split("\t", 2)[0]);
        } catch (DateTimeParseException foreign) {
            throw new LockException("the key " + key + " holds no lock: delete it, or rename lock " + name, foreign);
        }
    }

    /** Stores bound the wait. It goes on after an interruption, because interrupted work must still unlock. */
    private <A> A await(CompletionStage<A> answer) {
        try {
            return answer.toCompletableFuture().join();
        } catch (CompletionException failed) {
            Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
            throw new LockException("lock " + name + ": " + cause.getMessage(), cause);
        }
    }
}
