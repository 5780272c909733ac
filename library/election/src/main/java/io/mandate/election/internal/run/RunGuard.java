package io.mandate.election.internal.run;

import io.mandate.election.Term;
import io.mandate.election.spi.jdbc.TaskSubmission;
import java.sql.Connection;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** A guard as one thread has it. It sees the connections that the thread opens, and the tasks that it hands over. */
public interface RunGuard {
    /**
     * Opens a connection under this guard.
     *
     * @param source the target of the watched data source that was asked
     * @param open gets the connection from that target
     */
    Connection connect(DataSource source, Callable<Connection> open) throws Exception;

    /** Returns a task that stays under this guard on whichever thread runs it, or the task itself if it must not. */
    <T extends @Nullable Object> Callable<T> handOver(Callable<T> task, TaskSubmission submission);

    /** Returns what a thread inherits that is born under this guard; null if nothing. */
    @Nullable
    Inherited forNewThread();

    /**
     * A guard that a thread has by its birth. The thread may be a shared one, so it has that guard only for a while.
     */
    interface Inherited {
        /** Returns the guard of the calling thread's next connection; null if none applies now. */
        @Nullable
        RunGuard now();
    }

    /** Whether this is the session guard. */
    default boolean marksSessions() {
        return false;
    }

    /** Whether the guard stops writes once this term is replaced. */
    boolean covers(Term term);
}
