package io.mandate.formats;

import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.TermText;
import java.sql.Connection;
import java.util.concurrent.Callable;
import java.util.function.Function;
import javax.sql.DataSource;

/** Works in a session under a {@link SessionGuard}. As {@link GuardWriter}, it is also loaded with a release's jars. */
public final class SessionWriter implements Callable<String> {
    private final DataSource database;
    private final String term;
    private final Function<Object, String> work;

    /** The work gets a connection, whose transaction commits when the work has returned. */
    public SessionWriter(DataSource database, String term, Function<Object, String> work) {
        this.database = database;
        this.term = term;
        this.work = work;
    }

    @Override
    public String call() throws Exception {
        return SessionGuard.on().call(TermText.parse(term), () -> {
            try (Connection connection = JdbcJob.watch(database).getConnection()) {
                connection.setAutoCommit(false);
                String result = work.apply(connection);
                connection.commit();
                return result;
            }
        });
    }
}
