package io.mandate.spring.boot.internal.jpa;

import io.mandate.election.guard.jdbc.ReadTime;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Refreshes the JPA entities that were loaded before a guard fenced the transaction, and so may lack the previous
 * leader's last writes. JPA would otherwise keep returning them at every isolation level, and with open-in-view they
 * can be older than the transaction. This class can be loaded without JPA and Hibernate. Confined to the transaction's
 * thread.
 */
public final class EarlierEntities {
    /** The class whose presence shows that Spring's JPA support is on the class path. */
    public static final String HOLDER = "org.springframework.orm.jpa.EntityManagerHolder";

    /** The class whose presence shows that Hibernate is on the class path. */
    public static final String SESSION = "org.hibernate.Session";

    private static final boolean JPA = isPresent(HOLDER);
    private static final boolean HIBERNATE = isPresent(SESSION);

    private final IdentityHashMap<Object, SessionRefresh> sessions = new IdentityHashMap<>();

    private final boolean failsOnlyInUse;

    private EarlierEntities(boolean failsOnlyInUse) {
        this.failsOnlyInUse = failsOnlyInUse;
    }

    /** For a fence that the application has asked for: each entity that cannot be refreshed fails the transaction. */
    public static EarlierEntities failingAtOnce() {
        return new EarlierEntities(false);
    }

    /**
     * For the fence of a lock: such an entity fails the transaction only if that looks it up by its id, or changes it.
     */
    public static EarlierEntities failingOnlyInUse() {
        return new EarlierEntities(true);
    }

    /** Whether an entity could not be refreshed. */
    public boolean areOutdated() {
        return sessions.values().stream().anyMatch(session -> session.hasOutdated());
    }

    /** Whether Hibernate has entities of this data source in a persistence context of this thread. */
    public static boolean existOn(DataSource dataSource) {
        return arePossible()
                && sessionsOn(dataSource).stream().anyMatch(session -> SessionRefresh.hasEntities(session));
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, EarlierEntities.class.getClassLoader());
    }

    /** Whether the application has Hibernate, and so may have entities. */
    public static boolean arePossible() {
        return JPA && HIBERNATE;
    }

    /**
     * Returns a lower bound for the time at which this thread read its entities of a data source. The result is
     * {@code ReadTime.unknown()} if there are no such entities, or if their age is unknown.
     */
    public static ReadTime readTime(DataSource dataSource) {
        return (arePossible() ? sessionsOn(dataSource) : List.of())
                .stream()
                        .filter(session -> !SessionRefresh.knows(session) || SessionRefresh.hasEntities(session))
                        .map(session -> SessionAge.of(session))
                        .reduce(ReadTime::earliest)
                        .orElse(ReadTime.unknown());
    }

    /** Whether Hibernate has entities in a persistence context of this thread. */
    public static boolean exist() {
        return anySession(session -> SessionRefresh.hasEntities(session));
    }

    /**
     * Whether another transaction may have changed the row of one of this thread's entities. New entities and locked
     * rows do not count, because no other transaction can change them.
     */
    public static boolean mayBeOutdated() {
        return anySession(session -> SessionRefresh.mayBeOutdated(session));
    }

    private static boolean anySession(Predicate<Object> test) {
        return arePossible()
                && TransactionSynchronizationManager.getResourceMap().values().stream()
                        .anyMatch(resource -> resource instanceof EntityManagerHolder holder
                                && test.test(holder.getEntityManager().getDelegate()));
    }

    /**
     * Brings the entities of a data source up to date, after its connection has passed a fence.
     *
     * @throws org.springframework.dao.ConcurrencyFailureException if that would undo what the application has done
     */
    public void refresh(DataSource dataSource, Connection fenced) throws SQLException {
        for (Object session : JPA ? sessionsOn(dataSource) : List.of()) {
            if (HIBERNATE && SessionRefresh.knows(session)) {
                sessions.computeIfAbsent(session, first -> new SessionRefresh(first, failsOnlyInUse))
                        .run(fenced);
            } else {
                StaleEntities.WARNING.log("provider=" + session.getClass().getName());
            }
        }
    }

    private static List<Object> sessionsOn(DataSource dataSource) {
        return TransactionSynchronizationManager.getResourceMap().entrySet().stream()
                .<Object>mapMulti((bound, found) -> {
                    if (bound.getValue() instanceof EntityManagerHolder holder
                            && (!(bound.getKey() instanceof EntityManagerFactoryInfo factory)
                                    || factory.getDataSource() == dataSource
                                    || holder.getEntityManager().isJoinedToTransaction())) {
                        found.accept(holder.getEntityManager().getDelegate());
                    }
                })
                .toList();
    }
}
