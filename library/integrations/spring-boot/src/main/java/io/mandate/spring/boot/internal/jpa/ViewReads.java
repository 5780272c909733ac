package io.mandate.spring.boot.internal.jpa;

import org.hibernate.Session;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The reads that open-in-view makes outside any transaction. On a pool without auto-commit, they leave a transaction of
 * the database open until the request ends, which would keep the fence of a lock.
 */
public final class ViewReads {
    private ViewReads() {}

    /** Ends them as auto-commit would have. Call it only while the thread has no transaction. */
    public static void end() {
        for (Object resource :
                TransactionSynchronizationManager.getResourceMap().values()) {
            if (resource instanceof EntityManagerHolder view
                    && view.getEntityManager().getDelegate() instanceof Session session) {
                session.doWork(connection -> {
                    if (!connection.getAutoCommit()) {
                        connection.commit();
                    }
                });
            }
        }
    }
}
