package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.internal.Proxies;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * The calls that a job makes on a connection before its first statement. A session can pass the fence by itself only
 * outside a transaction. So {@code setAutoCommit(false)} is deferred, and a transaction that has only chosen a schema,
 * as {@code setSchema} begins one on PostgreSQL, is undone and begun again. Not thread-safe.
 */
final class EarlySettings {
    private final Connection real;

    /** Whether the job has called {@code setAutoCommit(false)}, and that call has not been forwarded yet. */
    private boolean defersTransaction;

    /**
     * The settings that were made since the connection was last seen outside a transaction; null if it was not seen so.
     * Each is stored by what it sets, so that the map stays small.
     */
    private @Nullable Map<String, Callable<Object>> settings;

    /** The schema with the fence, while the settings are undone; null otherwise. */
    private @Nullable String home;

    EarlySettings(Connection real) {
        this.real = real;
    }

    /** Answers a call through which no statement can be run. */
    @Nullable
    Object call(Method method, Object[] arguments) throws Exception {
        String name = method.getName();
        if (name.equals("setAutoCommit") && arguments[0].equals(false)) {
            defersTransaction = true;
            return null;
        } else if (defersTransaction && name.equals("getAutoCommit")) {
            return false;
        }
        redo();
        Callable<Object> forward = () -> Proxies.forward(real, method, arguments);
        boolean concernsSchema = name.equals("setSchema") || name.equals("getSchema");
        if (concernsSchema && !real.getAutoCommit() && !SessionFence.isInTransaction(real)) {
            settings = new LinkedHashMap<>();
        } else if (name.equals("commit") || name.equals("rollback") || name.equals("setAutoCommit")) {
            settings = null;
        }
        Object result = forward.call();
        if (settings != null && (name.equals("setSchema") || name.equals("setClientInfo"))) {
            settings.put(name + (arguments.length == 2 ? arguments[0] : ""), forward);
        }
        return result;
    }

    /**
     * Ends the open transaction if it consists of these calls alone. Returns the schema in which they have made the
     * session find the fence, or null if the session still finds it by itself.
     */
    @Nullable
    String undo() throws SQLException {
        if (settings != null && home == null && SessionFence.isInTransaction(real)) {
            home = SessionFence.homeOf(real);
            if (home != null) {
                real.rollback();
            }
        }
        return home;
    }

    /** Brings the connection to the state that the job expects. */
    void redo() throws Exception {
        if (defersTransaction) {
            defersTransaction = false;
            real.setAutoCommit(false);
        }
        if (home != null && settings != null) {
            home = null;
            for (Callable<Object> setting : settings.values()) {
                setting.call();
            }
        }
    }

    /** Forgets the calls, because the job's statements join their transaction from now on. */
    void end() {
        settings = null;
    }
}
