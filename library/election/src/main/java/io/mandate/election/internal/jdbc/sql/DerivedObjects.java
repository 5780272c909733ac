package io.mandate.election.internal.jdbc.sql;

import io.mandate.election.internal.Proxies;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.Statement;
import java.sql.Wrapper;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the statements, result sets and metadata that derive from a connection's proxy, so that each leads back to the
 * proxy that has produced it, as JDBC demands. Frameworks rely on that. For example, Spring closes the connection of a
 * stream's statement unless it is the transaction's connection. Only {@code unwrap} returns the pool's and the driver's
 * own objects. Thread-safe.
 */
public final class DerivedObjects {
    /** Decides how the calls of a derived object are answered. */
    @FunctionalInterface
    public interface Behaviour {
        /**
         * Returns the handler for an object's calls, which works on the object itself and not on proxies. The handler
         * of a result set does not see the calls that read it.
         *
         * @param madeWith the arguments of the call that has returned the object, such as a statement's SQL
         */
        Proxies.Calls of(Object target, Object[] madeWith);
    }

    private final Behaviour behaviour;
    private final Member root;

    /**
     * @param calls answers the calls of the connection's proxy
     * @param proxyOf creates that proxy, with the interfaces that it is to have
     */
    public DerivedObjects(
            Connection real, Proxies.Calls calls, Function<Proxies.Calls, Connection> proxyOf, Behaviour behaviour) {
        this.behaviour = behaviour;
        this.root = new Member(real, calls, proxyOf, null);
    }

    /** Returns the connection's proxy. */
    public Connection connection() {
        return (Connection) root.proxy;
    }

    /** Whether this method of a result set writes to the database. */
    public static boolean changesRow(Method method) {
        String name = method.getName();
        return name.equals("insertRow") || name.equals("updateRow") || name.equals("deleteRow");
    }

    /** One JDBC object and its proxy. */
    private final class Member {
        private final Object target;
        private final Object proxy;
        private final @Nullable Member parent;

        /** The latest object that this one has returned, because a repeated {@code getResultSet} returns it again. */
        private volatile @Nullable Member latest;

        Member(Object target, Proxies.Calls calls, Function<Proxies.Calls, ?> proxyOf, @Nullable Member parent) {
            this.target = target;
            this.parent = parent;
            Object made = proxyOf.apply((method, arguments) -> shown(calls.call(method, arguments), method, arguments));
            this.proxy = target instanceof ResultSet rows
                    ? DirectRows.of(
                            rows, made, value -> value instanceof ResultSet ? child(value, new Object[0]).proxy : value)
                    : made;
        }

        private @Nullable Object shown(@Nullable Object result, Method method, Object[] arguments) {
            if (!(result instanceof Wrapper) || method.getName().equals("unwrap")) {
                return result;
            }
            Class<?> declared = method.getReturnType();
            if (result instanceof Connection) {
                boolean isBackReference = parent != null && declared == Connection.class;
                return isBackReference ? root.proxy : result;
            }
            if (parent != null && declared == Statement.class && parent.target instanceof Statement) {
                return parent.proxy;
            }
            boolean leadsBack =
                    result instanceof Statement || result instanceof ResultSet || result instanceof DatabaseMetaData;
            return leadsBack && (declared.isInterface() || declared == Object.class)
                    ? child(result, arguments).proxy
                    : result;
        }

        private Member child(Object result, Object[] arguments) {
            Member known = latest;
            // A statement cache may return a closed statement again, which then starts without the state of its past.
            if (known == null || known.target != result || (parent == null && result instanceof Statement)) {
                known = new Member(
                        result,
                        behaviour.of(result, arguments),
                        calls -> Proxies.like(result, Object.class, calls),
                        this);
                latest = known;
            }
            return known;
        }
    }
}
