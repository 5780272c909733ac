package io.mandate.spring.boot.internal.scheduling;

import io.mandate.election.internal.run.Lasting;
import io.mandate.election.internal.run.RunContext;
import io.mandate.election.internal.run.Terms;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.jdbc.ThreadScope;
import io.mandate.spring.boot.internal.calls.GuardStep;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.springframework.scheduling.SchedulingAwareRunnable;

/** A task that {@link LeaderTasks} has wrapped. As a job it just runs; called in another way, it is a guarded call. */
record LeaderTask(DeclaredTask declared, ApplicationCandidate candidate, Optional<SessionGuard> guard, Runnable task)
        implements SchedulingAwareRunnable {
    private static final ScopedValue<Consumer<LeaderTask>> ASKED = ScopedValue.newInstance();

    /**
     * Returns the wrapper within a task. Spring's registrar hides each task in one of its own, which has no getter, but
     * passes the questions of {@link SchedulingAwareRunnable} on.
     */
    static Optional<LeaderTask> within(Runnable task) {
        List<LeaderTask> found = new ArrayList<>();
        if (task instanceof SchedulingAwareRunnable aware) {
            ScopedValue.where(ASKED, found::add).run(aware::isLongLived);
        }
        return found.stream().findFirst();
    }

    @Override
    public boolean isLongLived() {
        if (ASKED.isBound()) {
            ASKED.get().accept(this);
        }
        return false;
    }

    @Override
    public void run() {
        Terms caller = RunContext.current().terms();
        if (caller.of(candidate.name()).isPresent() && (guard.isEmpty() || SessionGuard.isActive())) {
            task.run();
            return;
        }
        candidate.admit(caller).ifPresent(admission -> {
            try (var _ = admission.enter();
                    var _ = guard.map(present -> GuardStep.lasting(present, admission.term(), Lasting.Kind.CALL))
                            .orElse(ThreadScope.NONE)) {
                task.run();
            }
        });
    }

    @Override
    public String toString() {
        return declared.name() + " on the leader of " + candidate.name();
    }
}
