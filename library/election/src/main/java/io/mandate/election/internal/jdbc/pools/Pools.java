package io.mandate.election.internal.jdbc.pools;

import java.lang.reflect.Method;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** Finds a connection pool and its size. It uses reflection, because this module depends on no pool. */
public final class Pools {
    /**
     * The names of the getters for the maximum size in HikariCP, DBCP, Tomcat's pool and Druid, c3p0 and UCP, and H2's
     * pool.
     */
    private static final List<String> GETTERS =
            List.of("getMaximumPoolSize", "getMaxTotal", "getMaxActive", "getMaxPoolSize", "getMaxConnections");

    private static final List<Class<?>> UNWRAPPED = Stream.of(
                    "com.zaxxer.hikari.HikariDataSource",
                    "org.apache.commons.dbcp2.BasicDataSourceMXBean",
                    "com.alibaba.druid.pool.DruidDataSource")
            .flatMap(Pools::loaded)
            .toList();

    private static final ClassValue<Optional<Method>> SIZE = new ClassValue<>() {
        @Override
        protected Optional<Method> computeValue(Class<?> type) {
            return Stream.of(type.getMethods())
                    .filter(method -> GETTERS.contains(method.getName())
                            && method.getParameterCount() == 0
                            && method.getReturnType() == int.class)
                    .findFirst();
        }
    };

    private Pools() {}

    private static Stream<Class<?>> loaded(String name) {
        try {
            return Stream.of(Class.forName(name, false, Pools.class.getClassLoader()));
        } catch (ClassNotFoundException | LinkageError absent) {
            return Stream.empty();
        }
    }

    /** Returns the pool that a data source wraps or routes to now, or else the data source itself. */
    public static DataSource behind(DataSource source) {
        try {
            for (Class<?> type : SIZE.get(source.getClass()).isEmpty() ? UNWRAPPED : List.<Class<?>>of()) {
                if (source.isWrapperFor(type) && source.unwrap(type) instanceof DataSource pool) {
                    return pool;
                }
            }
            return source;
        } catch (SQLException | RuntimeException unknown) {
            // Unwrapping can fail, as on a routing data source that has no tenant yet. Treat the source as the pool.
            return source;
        }
    }

    /** Returns the most connections of a pool; empty if that is unknown or unlimited. */
    public static OptionalInt sizeOf(DataSource pool) {
        Method getter = SIZE.get(pool.getClass()).orElse(null);
        try {
            int size = getter != null && getter.trySetAccessible() ? (Integer) getter.invoke(pool) : 0;
            return size > 0 ? OptionalInt.of(size) : OptionalInt.empty();
        } catch (ReflectiveOperationException unknown) {
            return OptionalInt.empty();
        }
    }
}
