package io.mandate.spring.boot.internal.jpa;

import io.mandate.election.guard.jdbc.ReadTime;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.hibernate.BaseSessionEventListener;
import org.hibernate.engine.spi.SessionImplementor;
import org.jspecify.annotations.Nullable;

/**
 * Follows a Hibernate session to know how old its entities can be. It only listens, and sends no statement. Confined to
 * the session's thread.
 *
 * <p>The base class is needed for Hibernate 6.1, whose interface has no default methods. Without it, ages are unknown.
 */
final class SessionAge extends BaseSessionEventListener {
    private static final long serialVersionUID = 1L;

    private static final Map<Object, SessionAge> OPEN = Collections.synchronizedMap(new WeakHashMap<>());

    /** The fields are null in a session that was serialized. */
    private final transient @Nullable WeakReference<SessionImplementor> session;

    /** Null if an entity may be older than the session, or may have come from another server. */
    private transient @Nullable ReadTime ofSession = ReadTime.now();

    /** Null unless the present transaction has read all entities. */
    private transient @Nullable ReadTime ofTransaction;

    /** Whether a statement was sent since the last transaction. Its cursor can still deliver entities. */
    private boolean hasRead;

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

    /** Returns a time before which the session has read none of its entities. */
    static ReadTime of(Object session) {
        SessionAge age = OPEN.get(session);
        if (age != null && age.ofTransaction != null) {
            return age.ofTransaction;
        }
        return age == null || age.ofSession == null ? ReadTime.unknown() : age.ofSession;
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

    /** The second-level cache can lack a write of any age. */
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
        }
    }

    private void forget() {
        ofSession = null;
        ofTransaction = null;
    }
}
