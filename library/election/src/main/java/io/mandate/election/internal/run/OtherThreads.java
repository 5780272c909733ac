package io.mandate.election.internal.run;

import io.mandate.election.Term;
import io.mandate.election.spi.jdbc.ThreadScope;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The guards of threads to which nobody has handed a task: those that are born in guarded work, and those of the common
 * fork-join pool. They count only for the connections that such a thread borrows, and no hand-over waits for it.
 * Thread-safe.
 */
public final class OtherThreads {
    private static final InheritableThreadLocal<RunGuard.@Nullable Inherited> BY_BIRTH =
            new InheritableThreadLocal<>() {
                @Override
                protected RunGuard.@Nullable Inherited childValue(RunGuard.@Nullable Inherited ofParent) {
                    RunContext parent = RunContext.current();
                    if (parent.isUnguarded() || !parent.isWatched()) {
                        return null;
                    }
                    RunGuard own = parent.transactions() == null ? parent.sessions() : parent.transactions();
                    return own == null ? ofParent : own.forNewThread();
                }
            };

    /** A run whose guard covers the common pool. */
    private record OpenRun(Term term, RunGuard guard, Predicate<DataSource> isOfApplication) {}

    private static final List<OpenRun> OPEN = new CopyOnWriteArrayList<>();

    private OtherThreads() {}

    /** Lets the new threads of this one inherit its context, which happens only once it has a value here. */
    static void entered() {
        BY_BIRTH.set(BY_BIRTH.get());
    }

    /** Notes that this thread belongs to an executor whose tasks bring their guards along. */
    static void countsByTask() {
        BY_BIRTH.set(null);
    }

    /** Puts the common pool under a run's guard until the scope is closed, as far as it uses these data sources. */
    public static ThreadScope coverCommonPool(Term term, RunGuard guard, Predicate<DataSource> isOfApplication) {
        OpenRun run = new OpenRun(term, guard, isOfApplication);
        OPEN.add(run);
        return () -> OPEN.remove(run);
    }

    /** Returns the guard of a connection that this thread borrows without a guard of its own; null if there is none. */
    static @Nullable RunGuard guardOf(DataSource source) {
        if (ForkJoinTask.getPool() == ForkJoinPool.commonPool()) {
            // The latest term, because a replaced run that is still open must not fail the streams of its successor.
            return OPEN.stream()
                    .filter(run -> run.isOfApplication.test(source))
                    .max(Comparator.comparing(
                                    (OpenRun run) -> !run.term.remaining().isZero())
                            .thenComparingLong(run -> run.term.token()))
                    .map(OpenRun::guard)
                    .orElse(null);
        }
        RunGuard.Inherited inherited = BY_BIRTH.get();
        return inherited == null ? null : inherited.now();
    }
}
