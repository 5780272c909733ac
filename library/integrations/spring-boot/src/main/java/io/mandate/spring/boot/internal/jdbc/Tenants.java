package io.mandate.spring.boot.internal.jdbc;

import io.mandate.election.spi.jdbc.JobTenant;
import io.mandate.spring.boot.internal.jpa.HibernateTenants;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.util.ReflectionUtils;

/**
 * Notices that an exactly-once job chooses another tenant within one transaction, whose connection stays with the first
 * tenant. It asks Spring's routing data source and Hibernate's tenant resolver. Confined to the transaction's thread.
 *
 * <p>A cleared tenant is not another tenant, because a service that sets the tenant usually clears it when it returns.
 * A job that clears it to reach the default database looks the same, so the caller is told, and can warn.
 */
final class Tenants {
    private static final Method KEY = ofRouting("determineCurrentLookupKey");
    private static final Method TARGET = ofRouting("determineTargetDataSource");

    private final DataSource dataSource;
    private final Connection connection;
    private final Runnable onCleared;
    private final @Nullable TenantSelector resolver;

    /** The routing data sources through which the transaction has got its connection, the outermost first. */
    private final List<TenantSelector> routers = new ArrayList<>();

    private final @Nullable DataSource firstTarget;
    private final IdentityHashMap<DataSource, Boolean> hasSameData = new IdentityHashMap<>();

    /**
     * @param connection the connection of the transaction that has just begun
     * @param onCleared runs whenever {@link #other} finds that the transaction's tenant has been cleared
     */
    Tenants(DataSource dataSource, @Nullable HibernateTenants hibernate, Connection connection, Runnable onCleared) {
        this.dataSource = dataSource;
        this.connection = connection;
        this.onCleared = onCleared;
        this.resolver = hibernate == null ? null : TenantSelector.of(hibernate, hibernate::current);
        this.firstTarget = target(dataSource, routing -> routers.add(TenantSelector.of(routing, () -> keyOf(routing))));
    }

    /** Returns the tenant of a new transaction. */
    static JobTenant current(DataSource dataSource, @Nullable HibernateTenants hibernate) {
        return new ChosenTenant(
                dataSource,
                target(dataSource, routing -> {}),
                hibernate,
                hibernate == null ? null : hibernate.current());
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

    /**
     * Returns the router's current key. A router that finds its targets by itself may have none, and gives its target.
     */
    private static @Nullable Object keyOf(AbstractRoutingDataSource routing) {
        try {
            Object key = ReflectionUtils.invokeMethod(KEY, routing);
            return key != null || TARGET.equals(ReflectionUtils.findMethod(routing.getClass(), TARGET.getName()))
                    ? key
                    : ReflectionUtils.invokeMethod(TARGET, routing);
        } catch (RuntimeException noTenant) {
            return null;
        }
    }

    /** Returns the data source to which the routing leads now, or null if there is none for the current keys. */
    static @Nullable DataSource target(DataSource dataSource, Consumer<AbstractRoutingDataSource> onTheWay) {
        DataSource target = dataSource;
        try {
            for (var routing = routingIn(target); routing != null; routing = routingIn(target)) {
                onTheWay.accept(routing);
                target = (DataSource) Objects.requireNonNull(ReflectionUtils.invokeMethod(TARGET, routing));
            }
            return target;
        } catch (RuntimeException noTenant) {
            return null;
        }
    }

    /**
     * Returns null unless the job has chosen another tenant than the transaction's, and then a text that names both.
     */
    @Nullable
    String other() {
        String ofResolver = resolver == null ? null : both(resolver);
        if (ofResolver != null) {
            return ofResolver;
        }
        DataSource target = target(dataSource, routing -> {});
        String ofRouters = target == firstTarget ? null : otherRoute();
        if (ofRouters != null) {
            return target != null && hasSameData.computeIfAbsent(target, this::hasSameData) ? null : ofRouters;
        }
        if (target != firstTarget || (resolver != null && resolver.hasChanged())) {
            onCleared.run();
        }
        return null;
    }

    /** Says why the routing leads to another target; null if the only reason is a cleared key. */
    private @Nullable String otherRoute() {
        if (routers.stream().noneMatch(TenantSelector::hasChanged)) {
            return "another target of the routing data source than the transaction's";
        }
        return routers.stream()
                .map(Tenants::both)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private static @Nullable String both(TenantSelector selector) {
        Object other = selector.other();
        return other == null ? null : name(other) + ", but the transaction belongs to " + name(selector.first());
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
                    || placeOf(other, target).equals(placeOf(connection, firstTarget));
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
