package io.mandate.election.job;

import io.mandate.election.spi.jdbc.CallerWarning;
import io.mandate.election.spi.jdbc.Callers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Detects database writes that a guarded job makes on other threads, where they would escape its fenced transaction.
 *
 * <p>The detection is heuristic, and a false positive would fail an unrelated request. So a write is refused only on
 * strong evidence: a framework has propagated the run to the task, the task is a lambda in the job's own method, or it
 * belongs to a parallel stream that the job is executing. On weaker evidence the write is only logged.
 */
final class OtherThreads {
    /**
     * What a thread does for a run.
     *
     * @param task by which the work was recognized, if that is certain
     */
    record Work(RunFence run, boolean isCertain, @Nullable Task task) {
        Work(RunFence run, boolean isCertain) {
            this(run, isCertain, null);
        }

        /** After the commit, a refusal would only lose the write. It is logged too, because nobody may be waiting. */
        void beforeWrite(String statement) {
            boolean isRefused = isCertain && (run.canStillFail() || run.hasJustFailed()) && !mayBeOfAnotherStream();
            (isRefused ? REFUSED_WRITE : SUSPECT_WRITE)
                    .log("job=" + run.run.job() + " method=" + Callers.inApplication());
            if (isRefused) {
                if (task != null) {
                    REFUSED.put(task, run);
                }
                throw run.refuse(statement, "it is on another thread than the job's transaction; " + REMEDY);
            }
        }

        /** A request may be in the same parallel stream of a service, and its workers look the same. */
        private boolean mayBeOfAnotherStream() {
            Task own = task;
            return own != null
                    && !own.standsIn(run.method)
                    && Thread.getAllStackTraces().entrySet().stream()
                            .filter(each -> !(each.getKey() instanceof ForkJoinWorkerThread))
                            .map(each -> List.of(each.getValue()))
                            .anyMatch(stack -> stack.stream().noneMatch(OtherThreads::beginsRun)
                                    && Task.isInParallelStream(stack)
                                    && own.comesFrom(stack));
        }
    }

    /** @param stack of the run's thread when it made this one; empty on the run's own thread */
    private record Parent(RunFence run, List<StackTraceElement> stack) {}

    private static final String REMEDY = "write on the job's thread, or call Unguarded.run within the task";
    private static final CallerWarning REFUSED_WRITE =
            new CallerWarning(OtherThreads.class, "job-writes-on-other-thread", "the write was refused", REMEDY);
    private static final CallerWarning SUSPECT_WRITE = new CallerWarning(
            OtherThreads.class,
            "job-may-write-on-other-thread",
            "if the job has begun this write, it can be lost or happen twice",
            REMEDY);

    private static final Map<RunFence, Thread> RUNS = new ConcurrentHashMap<>();

    /** The first refusal ends a run, and its queued tasks must not write then. */
    private static final Map<Task, RunFence> REFUSED = new ConcurrentHashMap<>();

    private static final ThreadLocal<@Nullable Work> HANDED_OVER = new ThreadLocal<>();

    private static final ThreadLocal<@Nullable Parent> PARENT = new InheritableThreadLocal<>() {
        @Override
        protected @Nullable Parent childValue(@Nullable Parent inherited) {
            RunFence run = RunFence.current();
            return run == null || Unguarded.isDeclared() ? null : new Parent(run, stackOf(Thread.currentThread()));
        }
    };

    private OtherThreads() {}

    static void begin(RunFence run) {
        RUNS.put(run, Thread.currentThread());
        PARENT.set(new Parent(run, List.of()));
    }

    static void end(RunFence run) {
        RUNS.remove(run);
        PARENT.remove();
    }

    /** Returns a task that does on any thread what the given one does, for the run of this thread. */
    static <T> Callable<T> handOver(Callable<T> task) {
        RunFence run = RunFence.current();
        Work work = run == null ? HANDED_OVER.get() : new Work(run, run.canStillFail());
        if (work == null) {
            return task;
        } else if (Unguarded.isDeclared()) {
            return () -> Unguarded.call(task);
        }
        return () -> {
            Work before = HANDED_OVER.get();
            HANDED_OVER.set(work);
            try {
                return task.call();
            } finally {
                HANDED_OVER.set(before);
            }
        };
    }

    /** Returns what this thread does for a run of another thread. */
    static @Nullable Work find() {
        Work handed = HANDED_OVER.get();
        Parent parent = PARENT.get();
        if (parent != null && parent.stack.isEmpty()) {
            return null;
        } else if (TermSessions.isActive()) {
            // The thread is known to work for another job.
            return handed;
        } else if (handed != null || (RUNS.isEmpty() && REFUSED.isEmpty() && parent == null)) {
            return handed;
        }
        REFUSED.values().removeIf(run -> run.isOver() && !run.hasJustFailed());
        List<StackTraceElement> own = Task.stackOfThisThread();
        List<Task> tasks = Task.on(own);
        Work suspected = null;
        if (!tasks.isEmpty() || Task.isOfExecutor(own)) {
            for (Map.Entry<RunFence, Thread> each : RUNS.entrySet()) {
                Work work = ofRun(each.getKey(), stackOf(each.getValue()), tasks, Task.isInParallelStream(own));
                if (work != null && work.isCertain) {
                    return work;
                }
                suspected = work == null ? suspected : work;
            }
        }
        for (Task task : tasks) {
            RunFence refused = REFUSED.get(task);
            if (refused != null) {
                return new Work(refused, true, task);
            }
        }
        if (parent != null && (!parent.run.isOver() || tasks.stream().anyMatch(task -> task.comesFrom(parent.stack)))) {
            suspected = new Work(parent.run, false);
        }
        // Mandate's own threads write too, as for a lock.
        return own.stream().anyMatch(frame -> Callers.isOfApplication(frame.getClassName())) ? suspected : null;
    }

    private static @Nullable Work ofRun(
            RunFence run, List<StackTraceElement> stack, List<Task> tasks, boolean inStream) {
        boolean isSuspect = Task.awaitsOthers(stack);
        for (Task task : tasks) {
            if (task.comesFrom(stack)) {
                if (task.standsIn(run.method) || (inStream && Task.isInParallelStream(stack))) {
                    return new Work(run, true, task);
                }
                isSuspect = true;
            }
        }
        return isSuspect ? new Work(run, false) : null;
    }

    /** Returns the frames within the run, and none if the run has declared its work as unguarded. */
    private static List<StackTraceElement> stackOf(Thread thread) {
        List<StackTraceElement> frames = Stream.of(thread.getStackTrace())
                .takeWhile(frame -> !beginsRun(frame))
                .toList();
        return frames.stream().anyMatch(frame -> frame.getClassName().equals(Unguarded.class.getName()))
                ? List.of()
                : frames;
    }

    private static boolean beginsRun(StackTraceElement frame) {
        return frame.getClassName().equals(GuardedRuns.class.getName())
                && frame.getMethodName().equals("watch");
    }
}
