package io.mandate.spring.boot.internal.jobs;

import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.mandate.election.Term;
import io.mandate.election.internal.run.Lasting;
import io.mandate.election.internal.run.RunContext;
import io.mandate.election.internal.shared.JobForm;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.FrameworkJobs;
import io.mandate.election.spi.jdbc.ThreadScope;
import io.mandate.spring.boot.internal.calls.GuardStep;
import io.mandate.spring.boot.internal.jdbc.GuardReports;
import io.mandate.spring.boot.internal.jdbc.GuardReports.Form;
import java.lang.reflect.UndeclaredThrowableException;
import org.springframework.util.ReflectionUtils;

/** The way of each run of a job: to its thread, into its term, under its guard, and to its body. Thread-safe. */
final class JobInvocation implements RunWork, JobForm.Declared {
    final JobDefinition job;
    final GuardReports.Report report;

    JobInvocation(JobDefinition job, GuardReports reports) {
        this.job = job;
        this.report = reports.create(
                switch (job.guard()) {
                    case JobGuard.None _ -> Form.NONE;
                    case JobGuard.Session _ -> Form.SESSION;
                    case JobGuard.Transaction _ -> Form.EXACTLY_ONCE;
                });
    }

    @Override
    public JobForm form() {
        return switch (job.guard()) {
            case JobGuard.Transaction once -> once.inPieces() ? JobForm.PIECES : JobForm.ONE_TRANSACTION;
            case JobGuard.None _, JobGuard.Session _ -> JobForm.OWN_TRANSACTIONS;
        };
    }

    @Override
    public void run(Run run) throws Exception {
        job.threads().run(run, same -> invoke(run, Lasting.Kind.RUN));
    }

    /** Makes a run for a check, whose terms have ended, and whose leader only the guard may stop. */
    void runInCheck(Run run) throws Exception {
        job.threads().runInCheck(run, same -> invoke(run, Lasting.Kind.CHECK));
    }

    private void invoke(Run run, Lasting.Kind kind) throws Exception {
        Term term = run.term();
        JobDefinition.Body body = job.body();
        try (var _ = RunContext.current().in(term).enter()) {
            switch (job.guard()) {
                case JobGuard.None(boolean lasts) -> {
                    try (var _ = lasts ? RunContext.current().enterLasting(term, kind) : ThreadScope.NONE) {
                        body.run(run, null);
                    }
                }
                case JobGuard.Session(SessionGuard guard, boolean lasts) -> {
                    try (GuardReports.Uses uses = report.begin(guard);
                            var _ = lasts
                                    ? GuardStep.lasting(uses.guard(), term, kind)
                                    : GuardStep.withinTerm(uses.guard(), term);
                            var _ = FrameworkJobs.coverCommonPool(run)) {
                        try {
                            body.run(run, null);
                        } catch (Exception failure) {
                            throw FrameworkJobs.explained(run, failure);
                        }
                    }
                }
                case JobGuard.Transaction once
                when once.inPieces() -> once.runs().get().inPieces(run, pieces -> body.run(run, pieces));
                case JobGuard.Transaction once -> once.runs().get().whole(run, same -> body.run(run, null));
            }
        } catch (UndeclaredThrowableException checked) {
            ReflectionUtils.rethrowException(checked.getUndeclaredThrowable());
        }
    }
}
