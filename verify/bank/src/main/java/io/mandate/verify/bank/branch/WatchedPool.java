package io.mandate.verify.bank.branch;

import io.mandate.election.Term;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A pool with its {@link SessionGuard}. Only this class names that API, because the faulty library lacks it.
 * Thread-safe.
 */
final class WatchedPool {
    private final WatchedDataSource source;
    private @Nullable SessionGuard guard;

    WatchedPool(Pool pool) {
        source = JdbcJob.watch(pool);
    }

    DataSource source() {
        return source;
    }

    /** Runs work whose connections from {@link #source} are guarded by this term. */
    <T> T call(Term term, Callable<T> work) throws Exception {
        return guard().call(term, work);
    }

    /** Creates the guard at its first use, because the bystander must see the pool before any guard has used it. */
    private synchronized SessionGuard guard() {
        if (guard == null) {
            guard = SessionGuard.on(source);
        }
        return guard;
    }
}
