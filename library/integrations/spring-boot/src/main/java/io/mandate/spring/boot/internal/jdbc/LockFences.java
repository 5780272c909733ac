package io.mandate.spring.boot.internal.jdbc;

import io.mandate.election.Term;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.jdbc.JdbcGuardBuilder;
import io.mandate.election.guard.jdbc.LockGuard;
import io.mandate.election.job.Unguarded;
import io.mandate.election.spi.jdbc.ThreadScope;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import io.mandate.spring.boot.internal.jpa.EntityRefresh;
import java.sql.Connection;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.sql.DataSource;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.jdbc.datasource.ConnectionProxy;

/** Puts the calls of {@code @WithLock} methods under the {@link LockGuard}. Thread-safe. */
public final class LockFences {
    private final ListableBeanFactory beans;
    private final LockGuard guard;
    private final Set<String> leftOut;
    private final EntityRefresh entities;
    private final Consumer<WatchedDataSource> preparation;
    private final AtomicBoolean isPrepared = new AtomicBoolean();
    private volatile boolean isUsed;

    /** @param preparation gets the only or primary data source at startup, unless that routes to others */
    public LockFences(
            ListableBeanFactory beans,
            Function<DataSource, JdbcGuardBuilder> settings,
            boolean createsTables,
            Set<String> leftOut,
            EntityRefresh entities,
            Consumer<WatchedDataSource> preparation) {
        this.beans = beans;
        this.guard = new LockGuard(settings, createsTables, ConnectionProxy.class);
        this.leftOut = leftOut;
        this.entities = entities;
        this.preparation = preparation;
    }

    /** Makes the guard see all connections from now on. */
    public void use() {
        isUsed = true;
    }

    /**
     * Checks at startup that the guard sees each data source, and has its tables.
     *
     * @throws IllegalArgumentException with the remedies, if not
     */
    public void check() {
        use();
        if (isPrepared.getAndSet(true)) {
            return;
        }
        DataSourceBeans.guarded(beans, leftOut).forEach((name, watched) -> {
            if (DataSourceBeans.isMain(beans, name) && Tenants.routingIn(watched) == null) {
                DataSourceBeans.requireNoBypass(beans, watched);
                try {
                    preparation.accept(watched);
                } catch (GuardException missing) {
                    throw new IllegalArgumentException(missing.getMessage(), missing);
                }
            }
        });
    }

    Connection connect(DataSource source, Callable<Connection> open) throws Exception {
        return isUsed ? guard.connect(source, open) : open.call();
    }

    /**
     * Guards a call until the scope is closed.
     *
     * @param joinsCaller whether the call works in the transaction that is active now
     * @param outlastsCall whether the caller's transactions keep the lock, so that JPA's flush comes under it too
     */
    public ThreadScope enter(Term term, boolean joinsCaller, boolean outlastsCall) {
        use();
        guard.cover(term);
        ThreadScope refreshes = EntitiesUnderLock.follow(term, entities, joinsCaller);
        return refreshes.andThen(() -> {
            if (outlastsCall && !Unguarded.isDeclared()) {
                BoundConnections.forEach((source, connection) -> LockGuard.keep(connection, term));
            }
        });
    }
}
