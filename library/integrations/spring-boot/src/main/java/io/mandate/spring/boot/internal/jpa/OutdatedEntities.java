package io.mandate.spring.boot.internal.jpa;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.WeakHashMap;
import org.hibernate.Hibernate;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.LoadEvent;
import org.hibernate.event.spi.LoadEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Tracks the loaded JPA entities that a fence could not bring up to date, as when their rows are deleted. Finding such
 * an entity by its id, or changing it, fails with a concurrency exception. The entities are not simply detached,
 * because a later update or delete would then be ignored silently.
 */
final class OutdatedEntities implements TransactionSynchronization {
    /**
     * The listener registries that already have this class's listener. Hibernate has one registry for a whole session
     * factory, so the listener is added only once to each.
     */
    private static final Set<EventListenerRegistry> LISTENED = Collections.newSetFromMap(new WeakHashMap<>());

    private final IdentityHashMap<Object, LoadedEntity> entities = new IdentityHashMap<>();

    void note(LoadedEntity loaded, boolean isOutdated) {
        if (!isOutdated) {
            entities.remove(loaded.entity());
        } else if (!loaded.isWritten() && entities.put(loaded.entity(), loaded) == null) {
            listenTo(loaded.session().getFactory().getEventEngine().getListenerRegistry());
            TransactionSynchronizationManager.registerSynchronization(this);
        }
    }

    boolean exist() {
        return !entities.isEmpty();
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        for (LoadedEntity each : entities.values()) {
            if (each.isWritten() || (each.session().contains(each.entity()) && each.isChanged())) {
                throw Values.conflict(each.type(), each.id());
            }
        }
    }

    private static synchronized void listenTo(EventListenerRegistry factory) {
        if (LISTENED.add(factory)) {
            factory.getEventListenerGroup(EventType.LOAD).appendListener(OutdatedEntities::loaded);
        }
    }

    private static void loaded(LoadEvent event, LoadEventListener.LoadType way) {
        if ((way != LoadEventListener.GET && way != LoadEventListener.LOAD)
                || !Hibernate.isInitialized(event.getResult())
                || !TransactionSynchronizationManager.isSynchronizationActive()) {
            return;
        }
        for (TransactionSynchronization each : TransactionSynchronizationManager.getSynchronizations()) {
            if (each instanceof OutdatedEntities outdated
                    && outdated.entities.containsKey(Hibernate.unproxy(event.getResult()))) {
                throw Values.conflict(event.getEntityClassName(), event.getEntityId());
            }
        }
    }
}
