package io.mandate.spring.boot.internal;

import io.mandate.spring.boot.internal.jpa.HibernateTenants;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.util.ReflectionUtils;

/**
 * Notices that a guarded job chooses another tenant within one transaction, whose connection stays with the first
 * tenant. It asks Spring's routing data source and Hibernate's tenant resolver. Confined to the transaction's thread.
 */
final class Tenants {
    private static final Method KEY = ofRouting("determineCurrentLookupKey");
    private static final Method TARGET = ofRouting("determineTargetDataSource");

    /**
     * The tenant that is selected at one moment, by the routing data source and by Hibernate's resolver.
     *
     * @param target the data source to which the routing leads, or null if there is none for the current lookup key
     */
    private record Tenant(
            @Nullable DataSource target,
            @Nullable Object key,
            @Nullable Object ofHibernate) {}

    private final DataSource dataSource;
    private final @Nullable HibernateTenants hibernate;
    private final Connection connection;
    private final Tenant first;
    private final IdentityHashMap<DataSource, Boolean> hasSameData = new IdentityHashMap<>();

    /** @param connection the connection of the transaction that has just begun */
    Tenants(DataSource dataSource, @Nullable HibernateTenants hibernate, Connection connection) {
        this.dataSource = dataSource;
        this.hibernate = hibernate;
        this.connection = connection;
        this.first = current();
    }

    private static Method ofRouting(String name) {
        Method method = Objects.requireNonNull(ReflectionUtils.findMethod(AbstractRoutingDataSource.class, name));
        ReflectionUtils.makeAccessible(method);
        return method;
    }

    static @Nullable AbstractRoutingDataSource routingIn(DataSource dataSource) {
        try {
            return dataSource.isWrapperFor(AbstractRoutingDataSource.class)
                    ? dataSource.unwrap(AbstractRoutingDataSource.class)
                    : null;
        } catch (SQLException | RuntimeException opaque) {
            return null;
        }
    }

    private Tenant current() {
        Object ofHibernate = hibernate == null ? null : hibernate.current();
        DataSource target = dataSource;
        Object key = null;
        try {
            for (var routing = routingIn(target); routing != null; routing = routingIn(target)) {
                key = ReflectionUtils.invokeMethod(KEY, routing);
                target = (DataSource) Objects.requireNonNull(ReflectionUtils.invokeMethod(TARGET, routing));
            }
            return new Tenant(target, key, ofHibernate);
        } catch (RuntimeException noTenant) {
            return new Tenant(null, key, ofHibernate);
        }
    }

    /** Returns null if the current tenant is the transaction's tenant, and otherwise a text that names both. */
    @Nullable
    String other() {
        Tenant now = current();
        if (!Objects.equals(now.ofHibernate, first.ofHibernate)) {
            return both(now.ofHibernate, first.ofHibernate);
        }
        boolean isSame = now.target == first.target
                || (now.target != null && hasSameData.computeIfAbsent(now.target, this::hasSameData));
        return isSame ? null : both(now.key, first.key);
    }

    private static String both(@Nullable Object now, @Nullable Object first) {
        return name(now) + ", but the transaction belongs to " + name(first);
    }

    private static String name(@Nullable Object tenant) {
        return tenant == null ? "the default tenant" : "tenant '" + tenant + "'";
    }

    /**
     * Whether another routing target holds the same tenant's data. A replica does not count as another tenant, because
     * JPA may flush while the job has chosen the replica for a query.
     */
    private boolean hasSameData(DataSource target) {
        try (Connection other = target.getConnection()) {
            return other.isReadOnly()
                    || isReplica(other)
                    || placeOf(other, target).equals(placeOf(connection, first.target));
        } catch (SQLException unknown) {
            return false;
        }
    }

    private static boolean isReplica(Connection connection) throws SQLException {
        String query = switch (connection.getMetaData().getDatabaseProductName()) {
            case "PostgreSQL" -> "SELECT current_setting('transaction_read_only') = 'on'";
            case "MySQL", "MariaDB" -> "SELECT CONCAT(@@read_only) NOT IN ('0', 'OFF')";
            default -> "";
        };
        try (Statement statement = connection.createStatement();
                ResultSet row = query.isEmpty() ? null : statement.executeQuery(query)) {
            return row != null && row.next() && row.getBoolean(1);
        }
    }

    /**
     * Identifies the data that a connection sees. The pool's init SQL is included, because pools for one URL may differ
     * in a setting on which row-level security depends.
     */
    private static List<?> placeOf(Connection connection, @Nullable DataSource pool) throws SQLException {
        BeanWrapper properties = new BeanWrapperImpl(pool == null ? "" : pool);
        return Arrays.asList(
                connection.getMetaData().getURL(),
                connection.getMetaData().getUserName(),
                connection.getCatalog(),
                connection.getSchema(),
                properties.isReadableProperty("connectionInitSql")
                        ? properties.getPropertyValue("connectionInitSql")
                        : null);
    }
}
