package io.mandate.spring.boot.internal.jpa;

import io.mandate.election.guard.jdbc.ReadTime;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SessionImplementor;
import org.jspecify.annotations.Nullable;

/**
 * Follows a Hibernate session to know how old its entities can be. It only listens, and sends no statement. Confined to
 * the session's thread.
 */
final class SessionAge implements SessionEventListener {
    private static final long serialVersionUID = 1L;

    private static final Map<Object, SessionAge> OPEN = Collections.synchronizedMap(new WeakHashMap<>());

    /** The observed session. This field and the next two are null after the session was deserialized. */
    private final transient @Nullable WeakReference<SessionImplementor> session;

    /**
     * When the session was opened. It is null if an entity may be older than that, or may have come from another
     * server.
     */
    private transient @Nullable ReadTime ofSession = ReadTime.now();

    /**
     * When the current transaction sent its first statement, if the session had no entities at that time; otherwise
     * null.
     */
    private transient @Nullable ReadTime ofTransaction;

    /**
     * Whether a statement was sent since the last transaction ended. That statement's cursor may still deliver
     * entities, even if the session has none yet.
     */
    private boolean hasRead;

    /** The entities whose references a refresh has changed. A collection that has missed that stays outdated. */
    private final transient Set<Object> moved = Collections.newSetFromMap(new IdentityHashMap<>());

    private SessionAge(SessionImplementor session) {
        this.session = new WeakReference<>(session);
    }

    /** Follows a new session, if it is Hibernate's. */
    static void follow(Object opened) {
        if (opened instanceof SessionImplementor session) {
            SessionAge age = new SessionAge(session);
            session.addEventListeners(age);
            OPEN.put(session, age);
        }
    }

    /** Returns a lower bound for the time at which the session read its entities, or {@code ReadTime.unknown()}. */
    static ReadTime of(Object session) {
        SessionAge age = OPEN.get(session);
        if (age != null && age.ofTransaction != null) {
            return age.ofTransaction;
        }
        return age == null || age.ofSession == null ? ReadTime.unknown() : age.ofSession;
    }

    static Set<Object> movedIn(Object session) {
        SessionAge age = OPEN.get(session);
        return age == null ? Collections.newSetFromMap(new IdentityHashMap<>()) : age.moved;
    }

    @Override
    public void jdbcExecuteStatementStart() {
        SessionImplementor own = hasRead || session == null ? null : session.get();
        if (own != null && own.isTransactionInProgress() && !SessionRefresh.hasEntities(own)) {
            ofTransaction = ReadTime.now().withinTransaction();
        }
        hasRead = true;
    }

    @Override
    public void transactionCompletion(boolean successful) {
        ofTransaction = null;
        hasRead = false;
    }

    /** Forgets the age after a hit in the second-level cache, because a cached entity can be arbitrarily stale. */
    @Override
    public void cacheGetEnd(boolean hit) {
        if (hit) {
            forget();
        }
    }

    /**
     * Forgets the age, because the released connection may have led to a replica, and the next may lead to the primary.
     */
    @Override
    public void jdbcConnectionReleaseEnd() {
        forget();
    }

    @Override
    public void end() {
        if (session != null) {
            OPEN.remove(session.get());
            moved.clear();
        }
    }

    private void forget() {
        ofSession = null;
        ofTransaction = null;
    }
}
