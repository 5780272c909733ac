package io.mandate.spring.boot.internal.calls;

import io.mandate.election.Term;
import io.mandate.election.internal.run.Lasting;
import io.mandate.election.internal.run.RunContext;
import io.mandate.election.internal.run.RunGuard;
import io.mandate.election.internal.shared.CallerWarning;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.jdbc.ThreadScope;
import java.lang.reflect.Method;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** The one place where the runs of jobs and intercepted calls come under the session guard. */
public final class GuardStep {
    private static final CallerWarning IN_TRANSACTION = new CallerWarning(
            GuardStep.class,
            "guarded-call-in-transaction",
            "the caller's transaction has its connection from before the call, so the guard cannot end it",
            "call the method outside a transaction");

    private GuardStep() {}

    /** Guards work that ends with its term. */
    public static ThreadScope withinTerm(SessionGuard guard, Term term) {
        return guard.enter(term);
    }

    /** Guards work whose lock is released when the scope is closed. */
    public static ThreadScope withinLock(SessionGuard guard, Term term) {
        return guard.enterWithinLock(term);
    }

    /** Guards work that goes on after its term, until another instance has replaced it. */
    public static ThreadScope lasting(SessionGuard guard, Term term, Lasting.Kind kind) {
        ThreadScope lasts = RunContext.current().enterLasting(term, kind);
        return withinTerm(guard, term).andThen(lasts::close);
    }

    /** Guards a call of a {@code @LeaderOnly} method. */
    public static ThreadScope forCall(SessionGuard guard, Term term, Method method) {
        RunContext caller = RunContext.current();
        if (isRunsOwnCall(caller, term)) {
            return ThreadScope.NONE;
        } else if (SessionGuard.isActive() && !caller.terms().areLasting()) {
            // Whether the work goes on after its term is up to the job that makes this call.
            return withinTerm(guard, term);
        } else if (!SessionGuard.isActive() && TransactionSynchronizationManager.isActualTransactionActive()) {
            IN_TRANSACTION.log("method=" + ClassUtils.getQualifiedMethodName(method));
        }
        return lasting(guard, term, Lasting.Kind.CALL);
    }

    private static boolean isRunsOwnCall(RunContext caller, Term term) {
        RunGuard sessions = caller.sessions();
        return sessions != null
                && sessions.covers(term)
                && caller.terms().runIn(term).filter(run -> !run.hasReturned()).isPresent();
    }
}
