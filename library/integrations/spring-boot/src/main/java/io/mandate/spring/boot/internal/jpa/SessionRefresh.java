package io.mandate.spring.boot.internal.jpa;

import io.mandate.election.internal.shared.CallerWarning;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.CacheMode;
import org.hibernate.Filter;
import org.hibernate.FlushMode;
import org.hibernate.Session;
import org.hibernate.SessionBuilder;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.exception.SQLGrammarException;
import org.springframework.dao.ConcurrencyFailureException;

/**
 * Reloads the entities of a Hibernate session after a guard has fenced its transaction, so that they include the
 * previous leader's last writes.
 *
 * <p>A second session loads copies on the same connection, and only the differences are applied. Hibernate's own
 * {@code refresh} would take one query for each entity, discard unflushed changes, and detach the collections that the
 * application holds.
 */
final class SessionRefresh {
    /** The batch size for reloading entities, which is below every database's limit for an IN list. */
    private static final int IDS_PER_QUERY = 500;

    /** A warning is logged once a transaction has reloaded more entities than this, which takes about a second. */
    private static final int COSTLY_ENTITIES = 100_000;

    private static final CallerWarning COSTLY = new CallerWarning(
            SessionRefresh.class,
            "fences-reread-entities",
            "each new fence reads the loaded entities again, over " + COSTLY_ENTITIES + " in this transaction",
            "flush and clear the EntityManager between the fences, or use keepingEntities() of the guard");

    /** Caches for each entity persister whether its table exists. */
    private static final Map<Object, Boolean> HAS_TABLE = Collections.synchronizedMap(new WeakHashMap<>());

    private final SessionImplementor session;
    private final OutdatedEntities outdated = new OutdatedEntities();

    /** Whether an entity that differs from its row fails the transaction only if that uses it. */
    private final boolean failsOnlyInUse;

    /** The entities that no other transaction can change until this one ends. */
    private final Set<Object> settled = Collections.newSetFromMap(new IdentityHashMap<>());

    private boolean hasRun;
    private long entitiesRead;

    SessionRefresh(Object session, boolean failsOnlyInUse) {
        this.failsOnlyInUse = failsOnlyInUse;
        this.session = (SessionImplementor) session;
    }

    static boolean knows(Object session) {
        return session instanceof SessionImplementor;
    }

    static boolean hasEntities(Object session) {
        return session instanceof Session known && known.getStatistics().getEntityCount() > 0;
    }

    static boolean mayBeOutdated(Object session) {
        return session instanceof SessionImplementor known
                && Stream.of(known.getPersistenceContext().reentrantSafeEntityEntries())
                        .map(each -> new LoadedEntity(known, each.getKey(), each.getValue()))
                        .anyMatch(each -> each.hasRow() && !each.isLocked());
    }

    void run(Connection fenced) throws SQLException {
        boolean isFirst = !hasRun;
        hasRun = true;
        // Under snapshot isolation, one refresh is enough: the entities match the snapshot from the first fence on, and
        // each later fence validates the snapshot.
        if (!hasEntities(session)
                || (!isFirst && fenced.getTransactionIsolation() >= Connection.TRANSACTION_REPEATABLE_READ)) {
            return;
        }
        List<LoadedEntity> entities = Stream.of(session.getPersistenceContext().reentrantSafeEntityEntries())
                .filter(each -> !settled.contains(each.getKey()))
                .map(each -> new LoadedEntity(session, each.getKey(), each.getValue()))
                .filter(LoadedEntity::hasRow)
                .toList();
        entitiesRead += entities.size();
        if (entitiesRead > COSTLY_ENTITIES) {
            COSTLY.log();
        }
        session.doWork(connection -> {
            List<LoadedEntity> stored = new ArrayList<>();
            for (LoadedEntity each : entities) {
                if (hasTable(each, connection)) {
                    stored.add(each);
                }
            }
            try (SessionImplementor copies = openOn(connection)) {
                compare(stored, copies);
            }
        });
    }

    /**
     * Whether the entity's type has a table. Some types have none, because they only map the result of a native query.
     * To find out, the first entity of each type is loaded within a savepoint.
     */
    private boolean hasTable(LoadedEntity sample, Connection connection) throws SQLException {
        Boolean known = HAS_TABLE.get(sample.entry().getPersister());
        if (known != null) {
            return known;
        }
        Savepoint before =
                connection.getAutoCommit() || !connection.getMetaData().supportsSavepoints()
                        ? null
                        : connection.setSavepoint();
        boolean found = true;
        try (SessionImplementor copies = openOn(connection)) {
            sample.storedStateIn(copies);
        } catch (SQLGrammarException noTable) {
            if (before != null) {
                connection.rollback(before);
            }
            StaleEntities.WARNING.log("entity=" + sample.type());
            found = false;
        }
        HAS_TABLE.put(sample.entry().getPersister(), found);
        return found;
    }

    /** Opens a second session on the connection, with the tenant and the filters of the application's session. */
    private SessionImplementor openOn(Connection connection) {
        SessionBuilder options = session.sessionWithOptions();
        SessionImplementor copies =
                (SessionImplementor) options.connection(connection).openSession();
        copies.setCacheMode(CacheMode.IGNORE);
        copies.setHibernateFlushMode(FlushMode.MANUAL);
        copies.setFetchBatchSize(IDS_PER_QUERY);
        List.copyOf(copies.getLoadQueryInfluencers().getEnabledFilterNames()).forEach(copies::disableFilter);
        for (String name : session.getLoadQueryInfluencers().getEnabledFilterNames()) {
            Filter filter = copies.enableFilter(name);
            HibernateInternals.parametersOf(session.getEnabledFilter(name)).forEach((parameter, value) -> {
                if (value instanceof Collection<?> list) {
                    filter.setParameterList(parameter, list);
                } else {
                    filter.setParameter(parameter, value);
                }
            });
        }
        return copies;
    }

    private void compare(List<LoadedEntity> entities, SessionImplementor copies) {
        entities.stream()
                .collect(Collectors.groupingBy(
                        LoadedEntity::type, Collectors.mapping(LoadedEntity::id, Collectors.toList())))
                .forEach((type, ids) -> copies.byMultipleIds(type)
                        .withBatchSize(Math.min(ids.size(), IDS_PER_QUERY))
                        .multiLoad(ids));
        Set<Object> moved = SessionAge.movedIn(session);
        List<Runnable> checksOfCollections = new ArrayList<>();
        for (LoadedEntity each : entities) {
            Object[] stored = each.storedStateIn(copies);
            outdated.note(each, stored == null);
            if (stored == null) {
                moved.add(each.entity());
            } else {
                attempt(each, () -> {
                    if (each.update(stored)) {
                        moved.add(each.entity());
                    }
                });
                each.collections(stored)
                        .forEach(collection ->
                                checksOfCollections.add(() -> attempt(each, () -> collection.requireCurrent(moved))));
            }
            if (each.isLockedWhole()) {
                settled.add(each.entity());
            }
        }
        checksOfCollections.forEach(Runnable::run);
    }

    private void attempt(LoadedEntity entity, Runnable refresh) {
        try {
            refresh.run();
        } catch (ConcurrencyFailureException differs) {
            if (!failsOnlyInUse) {
                throw differs;
            }
            outdated.note(entity, true);
        }
    }

    boolean hasOutdated() {
        return outdated.exist();
    }
}
