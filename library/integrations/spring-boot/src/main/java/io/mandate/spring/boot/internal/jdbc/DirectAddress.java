package io.mandate.spring.boot.internal.jdbc;

import io.mandate.election.internal.run.RunContext;
import io.mandate.election.spi.FrameworkJobs;
import io.mandate.election.spi.jdbc.SqlStates;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import io.mandate.spring.boot.internal.properties.JobSettings;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.DisposableBean;

/**
 * Gives session-guarded work its connections from the application's direct address, if it has named one. Thread-safe.
 */
public final class DirectAddress implements DisposableBean {
    private static final String HIKARI = "com.zaxxer.hikari.HikariDataSource";

    private record Replacement(DataSource main, DirectPool pool) {}

    private volatile @Nullable Replacement replacement;

    /**
     * Returns the data source that session-guarded work uses from now on in place of the main one.
     *
     * @throws IllegalArgumentException if the address cannot stand for that data source
     */
    WatchedDataSource replace(WatchedDataSource main, JobSettings.Direct address) {
        Class<?> declared = AopUtils.getTargetClass(main);
        if (!declared.getName().equals(HIKARI)) {
            throw new IllegalArgumentException(JobSettings.DIRECT_URL + " can stand only for a plain pool of HikariCP,"
                    + " because a router or a wrapper may choose a tenant, and the data source is a "
                    + declared.getName() + ": remove the property, and let that data source connect directly");
        }
        DirectPool pool = new DirectPool(main, address);
        replacement = new Replacement(main.unwatched(), pool);
        try {
            pool.prove();
        } catch (SQLException | RuntimeException failure) {
            if (!SqlStates.isOutage(failure)) {
                throw new IllegalArgumentException(
                        "the direct address of the jobs cannot be used: " + failure.getMessage(), failure);
            }
        }
        return pool.watched;
    }

    /** Returns a guarded connection from the direct address; empty if this thread is to use the data source itself. */
    Optional<Connection> connect(DataSource source, UnaryOperator<Connection> opened) throws Exception {
        Replacement present = replacement;
        if (present == null || present.main != source) {
            return Optional.empty();
        }
        DataSource direct = present.pool.watched.unwatched();
        return RunContext.current().guardsSessionsOf(direct)
                ? Optional.of(FrameworkJobs.connect(direct, () -> opened.apply(present.pool.connect())))
                : Optional.empty();
    }

    @Override
    public void destroy() {
        Replacement present = replacement;
        if (present != null) {
            present.pool.close();
        }
    }
}
