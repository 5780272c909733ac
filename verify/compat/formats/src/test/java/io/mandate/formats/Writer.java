package io.mandate.formats;

import io.mandate.formats.stores.Database;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.Callable;
import java.util.function.Function;
import javax.sql.DataSource;

/** One way to do operations on the resource {@code ledger}: a guard of some build, or the installed SQL functions. */
interface Writer {
    /** The answer to a stale term. */
    String REFUSED = "refused";

    /**
     * Does an operation unless it was done before, and returns its result, or {@link #REFUSED}.
     *
     * @param term as a value of {@code MANDATE_TERM}
     * @param work gets what the guard lends, and returns the result
     */
    String once(String term, String operationId, Function<Object, String> work) throws Exception;

    /** Does an operation whose result is {@code result}. On a database, it also appends its id to the ledger. */
    default String once(String term, String operationId, String result) throws Exception {
        return once(term, operationId, lent -> {
            appendTo(lent, operationId);
            return result;
        });
    }

    static void appendTo(Object lent, String line) {
        if (lent instanceof Connection connection) {
            try {
                Database.appendToLedger(connection, line + "\n");
            } catch (SQLException failed) {
                throw new IllegalStateException(failed);
            }
        }
    }

    /** Sends a query that locks nothing on a connection. */
    static void readIn(Object lent) {
        try (Statement statement = ((Connection) lent).createStatement()) {
            statement.execute("SELECT 1");
        } catch (SQLException failed) {
            throw new IllegalStateException(failed);
        }
    }

    /** See {@link GuardWriter#GuardWriter} for the arguments. */
    static Writer presentGuard(Object resource, boolean inCallersTransaction) {
        return new GuardWriter(resource, inCallersTransaction)::once;
    }

    /** The session guard of the build in this loader. It records no operations, and a refusal is an exception. */
    static Writer sessionGuard(ClassLoader build, DataSource database) {
        return (term, operationId, work) -> {
            Object writer = build.loadClass(SessionWriter.class.getName())
                    .getConstructor(DataSource.class, String.class, Function.class)
                    .newInstance(database, term, work);
            return (String) ((Callable<?>) writer).call();
        };
    }

    /** As {@link #presentGuard}, with the jars of the latest release. */
    static Writer releasedGuard(Object resource, boolean inCallersTransaction) throws ReflectiveOperationException {
        Class<?> type = ReleasedJars.LOADER.loadClass(GuardWriter.class.getName());
        Object writer = type.getConstructor(Object.class, boolean.class).newInstance(resource, inCallersTransaction);
        Method once = type.getMethod("once", String.class, String.class, Function.class);
        return (term, operationId, work) -> {
            try {
                return (String) once.invoke(writer, term, operationId, work);
            } catch (InvocationTargetException failed) {
                throw failed.getCause() instanceof Exception cause ? cause : failed;
            }
        };
    }
}
