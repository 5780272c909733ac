package io.mandate.election.internal.jdbc.runs;

import java.util.concurrent.Callable;

/** Whether one thread has declared that its writes leave the guard on purpose. Only that thread changes it. */
public final class Declaration {
    private static final ThreadLocal<Declaration> OF_THREAD = ThreadLocal.withInitial(Declaration::new);

    /** Volatile, because the threads of a run's parallel streams follow the declaration of the run's own thread. */
    private volatile boolean isMade;

    private Declaration() {}

    public static Declaration ofThisThread() {
        return OF_THREAD.get();
    }

    public boolean isMade() {
        return isMade;
    }

    /** Runs work under the declaration of this thread. */
    public static void run(Runnable work) {
        Declaration own = ofThisThread();
        boolean before = own.isMade;
        own.isMade = true;
        try {
            work.run();
        } finally {
            own.isMade = before;
        }
    }

    /** As {@link #run}, for work that has a result or throws checked exceptions. */
    public static <T> T call(Callable<T> work) throws Exception {
        Declaration own = ofThisThread();
        boolean before = own.isMade;
        own.isMade = true;
        try {
            return work.call();
        } finally {
            own.isMade = before;
        }
    }
}
