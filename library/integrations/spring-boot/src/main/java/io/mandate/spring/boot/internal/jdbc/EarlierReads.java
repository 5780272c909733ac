package io.mandate.spring.boot.internal.jdbc;

import io.mandate.election.internal.shared.CallerWarning;
import io.mandate.election.internal.shared.integration.Snapshots;
import io.mandate.spring.boot.internal.jpa.EarlierEntities;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Warns when a {@code @WithLock} method with {@code guarded = false} may see stale data, because its thread had a
 * database snapshot or loaded JPA entities before it took the lock. There is no warning if the method calls any guard's
 * fence, even a fence that does not refresh entities. An instance monitors one call.
 */
public final class EarlierReads {
    private static final CallerWarning WARNING = new CallerWarning(
            EarlierReads.class,
            "read-before-lock",
            "its snapshot or its JPA entities are older than its lock, and can lack what the last holder wrote",
            "take the lock before the first read, or remove guarded = false");

    private static final ThreadLocal<AtomicLong> FENCES = ThreadLocal.withInitial(AtomicLong::new);

    private final long fencesBefore = FENCES.get().get();

    /** Records that this thread has called a guard's fence. */
    public static void fenced() {
        FENCES.get().incrementAndGet();
    }

    /** Whether this thread has a database snapshot, or JPA entities that another transaction may have changed. */
    public static boolean exist() {
        return EarlierEntities.mayBeOutdated()
                || (TransactionSynchronizationManager.isActualTransactionActive()
                        && TransactionSynchronizationManager.getResourceMap().values().stream()
                                .anyMatch(each -> each instanceof ConnectionHolder holder && hasSnapshot(holder)));
    }

    private static boolean hasSnapshot(ConnectionHolder holder) {
        try {
            // Skip a lazy proxy: a query would make it connect before the application has chosen its database.
            return holder.getConnectionHandle() != null
                    && !holder.getConnection().toString().startsWith("Lazy Connection")
                    && Snapshots.hasBegun(holder.getConnection());
        } catch (SQLException broken) {
            // Ignore the broken connection. The application's next statement will report it.
            return false;
        }
    }

    /** Whether this thread has passed a fence since this object was made. */
    public boolean areFenced() {
        return FENCES.get().get() != fencesBefore;
    }

    /** Logs the warning, once for each method. */
    public static void warnOf(String method) {
        WARNING.log("method=" + method);
    }
}
