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

    /** Whether the guard stops writes once this term is replaced. */
    boolean covers(Term term);
}
