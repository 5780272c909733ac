package io.mandate.spring.boot.internal.shedlock;

import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.TermEndedException;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.job.Unguarded;
import io.mandate.election.spi.jdbc.ThreadScope;
import io.mandate.election.store.LeaseStore;
import io.mandate.shedlock.MandateLockProvider;
import io.mandate.spring.boot.internal.jdbc.SessionGuards;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import net.javacrumbs.shedlock.core.LockAssert;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;

/**
 * Puts each thread that takes a lock of Mandate's provider for ShedLock under the session guard, until the unlock. A
 * lock that a web request keeps guards its thread only until that request ends.
 */
public final class LocksInCode implements BeanPostProcessor, DisposableBean {
    private static final boolean HAS_WEB = ClassUtils.isPresent(
            "org.springframework.web.context.request.RequestContextHolder", LocksInCode.class.getClassLoader());

    private final BeanFactory beans;
    private final boolean isOn;
    private final Queue<Runnable> removals = new ConcurrentLinkedQueue<>();

    public LocksInCode(BeanFactory beans, boolean isOn) {
        this.beans = beans;
        this.isOn = isOn;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (isOn
                && (bean instanceof MandateLockProvider provider ? provider.store() : bean)
                        instanceof LeaseStore store) {
            removals.add(MandateLockProvider.observe(store, this::guard));
        }
        return bean;
    }

    private Runnable guard(Term term) {
        Thread holder = Thread.currentThread();
        boolean isInUnguardedTransaction = TransactionSynchronizationManager.isActualTransactionActive()
                && !SessionGuard.isActive()
                && !Unguarded.isDeclared();
        ThreadScope guarded =
                beans.getBean(SessionGuards.class).guard().enterUntilUnlock(term, LocksInCode::isOfExecutor);
        if (HAS_WEB) {
            Requests.leaveAtEnd(term);
        }
        return () -> {
            guarded.close();
            if (isInUnguardedTransaction
                    && Thread.currentThread() == holder
                    && term.remaining().isZero()) {
                refuseCommit(term);
            }
        };
    }

    /** Apart, because the application may lack Spring's web classes. */
    private static final class Requests {
        static void leaveAtEnd(Term term) {
            RequestAttributes request = RequestContextHolder.getRequestAttributes();
            if (request != null) {
                request.registerDestructionCallback(
                        "mandate-lock/" + term.election() + "/" + term.token(),
                        () -> SessionGuard.leaveLock(term),
                        RequestAttributes.SCOPE_REQUEST);
            }
        }
    }

    /**
     * Whether ShedLock will release this thread's lock. The application may leave another lock to expire on purpose.
     */
    private static boolean isOfExecutor() {
        try {
            LockAssert.assertLocked();
            return true;
        } catch (IllegalStateException notSo) {
            return false;
        }
    }

    /** The transaction has its connection from before the lock, so the next holder could not end it. */
    private static void refuseCommit(Term term) {
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            return;
        }
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
                if (!readOnly) {
                    throw new TermEndedException(
                            "the transaction is rolled back, because the lock " + term.election() + " ran out within"
                                    + " it: raise lockAtMostFor, or take the lock before the transaction begins",
                            TermEnd.OVERDUE);
                }
            }
        });
    }

    @Override
    public void destroy() {
        removals.forEach(Runnable::run);
    }
}
