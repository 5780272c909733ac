package io.mandate.election.job;

import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Declares that writes leave the guarded transaction on purpose, as those of an audit log do. Such writes can happen
 * twice, and a replaced leader can make them. Writes that join the guarded transaction stay guarded. Under a
 * {@link SessionGuard}, the declaration exempts from the guard the connections that the work borrows, and the tasks
 * that it hands over.
 */
public final class Unguarded {
    private static final ThreadLocal<AtomicBoolean> DECLARED = ThreadLocal.withInitial(AtomicBoolean::new);

    private Unguarded() {}

    /**
     * Runs work on this thread, and allows it to write outside the guarded transaction. If the writes have a
     * transaction of their own, put this call around that transaction and not within it, because JPA writes at the
     * commit.
     */
    public static void run(Runnable work) {
        boolean before = DECLARED.get().getAndSet(true);
        try {
            work.run();
        } finally {
            DECLARED.get().set(before);
        }
    }

    /**
     * As {@link #run}, for work that has a result or throws checked exceptions.
     *
     * @since 0.1
     */
    public static <T> T call(Callable<T> work) throws Exception {
        boolean before = DECLARED.get().getAndSet(true);
        try {
            return work.call();
        } finally {
            DECLARED.get().set(before);
        }
    }

    /** Returns whether this thread is within {@link #run}. */
    public static boolean isDeclared() {
        return DECLARED.get().get();
    }

    /**
     * Returns this thread's flag for {@link #isDeclared}. The threads of a run's parallel streams read the flag of the
     * run's own thread.
     */
    static AtomicBoolean declarationOfThisThread() {
        return DECLARED.get();
    }
}
