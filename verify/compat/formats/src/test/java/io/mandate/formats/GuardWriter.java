package io.mandate.formats;

import io.mandate.election.Term;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.guard.file.FileGuard;
import io.mandate.election.guard.http.ObjectGuard;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.spi.TermText;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Function;
import javax.sql.DataSource;

/**
 * The guard behind a {@link Writer}. It is also loaded with the jars of a release, so its signatures have only the
 * JDK's types.
 */
public final class GuardWriter {
    static final String ELECTION = "billing";

    private final Object resource;
    private final Guard<?> guard;
    private final boolean inCallersTransaction;

    /**
     * Makes a guard with the default settings.
     *
     * @param resource the {@link URI} of a file or an object, or a {@link DataSource}
     * @param inCallersTransaction whether a database's guard joins a transaction, as under Spring
     */
    public GuardWriter(Object resource, boolean inCallersTransaction) {
        this.resource = resource;
        this.guard = resource instanceof URI place ? guardOf(place) : guardOf((DataSource) resource);
        this.inCallersTransaction = inCallersTransaction;
    }

    private static Guard<?> guardOf(URI resource) {
        return resource.getScheme().equals("file")
                ? FileGuard.at(Path.of(resource))
                : ObjectGuard.on(HttpClient.newHttpClient()).build(resource);
    }

    private static Guard<?> guardOf(DataSource database) {
        JdbcGuard guard = JdbcGuard.on(database).resource("ledger").build();
        guard.createTables();
        return guard;
    }

    /** See {@link Writer#once}. */
    public String once(String text, String operationId, Function<Object, String> work) throws SQLException {
        Term term = TermText.parse(text);
        try {
            if (!inCallersTransaction) {
                return guard.once(term, operationId, work::apply);
            }
            try (Connection connection = ((DataSource) resource).getConnection()) {
                connection.setAutoCommit(false);
                String result = ((JdbcGuard) guard).once(term, connection, operationId, work::apply);
                connection.commit();
                return result;
            }
        } catch (StaleTokenException stale) {
            return Writer.REFUSED;
        }
    }
}
