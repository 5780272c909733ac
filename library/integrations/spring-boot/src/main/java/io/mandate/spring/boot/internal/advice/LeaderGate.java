package io.mandate.spring.boot.internal.advice;

import io.mandate.election.Term;
import io.mandate.election.internal.run.Lasting;
import io.mandate.election.internal.run.Terms;
import io.mandate.election.internal.shared.CallerWarning;
import io.mandate.election.job.JobPartition;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.jdbc.ThreadScope;
import io.mandate.spring.boot.LeaderOnly;
import io.mandate.spring.boot.LeadershipLostEvent;
import io.mandate.spring.boot.NotLeaderException;
import io.mandate.spring.boot.internal.advice.CallRules.Callee;
import io.mandate.spring.boot.internal.advice.CallRules.Caller;
import io.mandate.spring.boot.internal.annotations.LeaderOnlyMethods;
import io.mandate.spring.boot.internal.calls.Admission;
import io.mandate.spring.boot.internal.calls.CallerTransactions;
import io.mandate.spring.boot.internal.calls.Calls;
import io.mandate.spring.boot.internal.calls.Gate;
import io.mandate.spring.boot.internal.calls.GuardStep;
import io.mandate.spring.boot.internal.calls.SharedAdmission;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidate;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.springframework.context.Lifecycle;
import org.springframework.util.ClassUtils;

/**
 * Admits the calls of one {@link LeaderOnly} method as the {@link CallRules} say.
 *
 * @param sessions gives the session guard, if the application has a database
 * @param mustRun whether a call that is not admitted throws
 */
record LeaderGate(
        Method method,
        Class<?> type,
        LeaderOnly annotation,
        ApplicationCandidate candidate,
        Supplier<Optional<SessionGuard>> sessions,
        boolean mustRun)
        implements Gate {

    private static final CallerWarning WITHOUT_LEADER = new CallerWarning(
            LeaderGate.class,
            "guarded-call-skipped",
            "this instance is in no election, so the call may be skipped on every instance",
            "call it between the startup and the shutdown");

    @Override
    public CompletableFuture<Optional<Admission>> admit(Terms terms, CallerTransactions transactions) {
        Optional<Lasting> lasting = terms.lastingIn(candidate.name());
        Optional<Term> term = termOf(terms, lasting);
        return CompletableFuture.completedFuture(
                switch (CallRules.decide(caller(terms, lasting, term), callee())) {
                    case IN_CALLERS_WORK -> lasting.map(work -> Admission.ofCaller(work.term()));
                    case IF_STILL_VALID -> {
                        term.orElseThrow().requireValid(Duration.ZERO);
                        yield term.map(candidate::admitWithin);
                    }
                    case IN_CALLERS_TERM -> term.map(candidate::admitWithin);
                    case IF_LEADING -> admitAnew(transactions, () -> candidate.admit(terms));
                    case SKIP -> skip();
                    case IGNORE -> Optional.empty();
                });
    }

    @Override
    public ThreadScope guard(Term term) {
        Optional<SessionGuard> guard = annotation.guarded() ? sessions.get() : Optional.empty();
        return guard.map(present -> GuardStep.forCall(present, term, method)).orElse(ThreadScope.NONE);
    }

    /** A partition of one of the election's jobs counts as the leader, except for beans that only the leader starts. */
    private Optional<Term> termOf(Terms terms, Optional<Lasting> lasting) {
        return terms.of(candidate.name())
                .or(() -> lasting.map(Lasting::term)
                        .filter(term -> !term.remaining().isZero()))
                .or(() -> terms.find(this::isOfPartition).filter(partition -> !Lifecycle.class.isAssignableFrom(type)));
    }

    private boolean isOfPartition(String election) {
        return JobPartition.named(election).count() > 1
                && election.substring(0, election.lastIndexOf('/') + 1).equals(candidate.name() + "/jobs/");
    }

    private static Caller caller(Terms terms, Optional<Lasting> lasting, Optional<Term> term) {
        if (lasting.filter(work -> !work.isOutlived()).isPresent()) {
            return Caller.LASTS;
        } else if (term.isEmpty()) {
            return Caller.NOTHING;
        } else if (!terms.cleansUp()) {
            return Caller.HAS_TERM;
        }
        return term.get().remaining().isZero() ? Caller.CLEANS_UP_LATE : Caller.CLEANS_UP;
    }

    private Callee callee() {
        if (LeaderOnlyMethods.isStart(method, type)) {
            return Callee.START;
        }
        return LeaderOnlyMethods.listensFor(LeadershipLostEvent.class, method) ? Callee.LISTENER_OF_LOSS : Callee.OTHER;
    }

    /** A hand-over waits for a transaction that has an admission, so the transaction's remaining calls reuse it. */
    private Optional<Admission> admitAnew(CallerTransactions transactions, Supplier<Optional<Admission>> admit) {
        return transactions
                .again(candidate)
                .or(() -> admit.get().map(first -> SharedAdmission.of(candidate, first, false)))
                .or(this::leaveToLeader);
    }

    /** A skipped call counts on another instance to do its work. */
    private Optional<Admission> leaveToLeader() {
        if (candidate.campaigns() && !candidate.knowsLeader()) {
            throw new NotLeaderException(method, candidate.name());
        }
        Optional<Admission> skipped = skip();
        if (!candidate.knowsLeader()) {
            WITHOUT_LEADER.log("method=" + ClassUtils.getQualifiedMethodName(method));
        }
        return skipped;
    }

    private Optional<Admission> skip() {
        if (mustRun || Calls.hasResult(method) || LeaderOnlyMethods.answersRequests(method)) {
            throw new NotLeaderException(method, candidate.name());
        }
        return Optional.empty();
    }
}
