package io.mandate.spring.boot.internal.jdbc;

import io.mandate.election.spi.jdbc.WatchedDataSource;
import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.spring.boot.internal.properties.JobSettings;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.sql.DataSource;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.support.ScopeNotActiveException;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.util.ClassUtils;

/** Finds the proxies of the application's data sources, and refuses those whose connections a guard cannot see. */
final class DataSourceBeans {
    static final String OR_LEAVE_OUT = ". If it needs no guard, name it in " + JobSettings.UNGUARDED_DATA_SOURCES;

    private static final String R2DBC = "io.r2dbc.spi.ConnectionFactory";

    private DataSourceBeans() {}

    /** Returns the names of the connection factories of R2DBC, which no guard covers. */
    static List<String> reactive(ListableBeanFactory beans) {
        ClassLoader loader = DataSourceBeans.class.getClassLoader();
        return ClassUtils.isPresent(R2DBC, loader)
                ? List.of(beans.getBeanNamesForType(ClassUtils.resolveClassName(R2DBC, loader), true, false))
                : List.of();
    }

    /**
     * Returns the data sources that are not left out, by their names, with the main one first.
     *
     * @throws IllegalArgumentException if one has no proxy, or a name is unknown
     */
    static Map<String, WatchedDataSource> guarded(ListableBeanFactory beans, Set<String> leftOut) {
        List<String> names = List.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, DataSource.class));
        if (!leftOut.stream()
                .allMatch(name -> names.contains(name) || reactive(beans).contains(name))) {
            throw new IllegalArgumentException(JobSettings.UNGUARDED_DATA_SOURCES + " names " + leftOut
                    + ", but the data sources are " + names + ": list only the names of these beans");
        }
        Map<String, WatchedDataSource> guarded = new LinkedHashMap<>();
        names.stream()
                .filter(name -> !leftOut.contains(name) && !ScopedProxyUtils.isScopedTarget(name))
                .sorted(Comparator.comparing(name -> !isMain(beans, name)))
                .forEach(name -> {
                    try {
                        guarded.put(name, watched(beans.getBean(name, DataSource.class), name));
                    } catch (ScopeNotActiveException checkedAtFirstUse) {
                        // Its object exists only in a request or the like.
                    }
                });
        return guarded;
    }

    /** Whether the bean is the only data source, or the primary one. */
    static boolean isMain(ListableBeanFactory beans, String name) {
        return beans.getBeanProvider(DataSource.class).getIfUnique() == beans.getBean(name);
    }

    /** The proxy may have to be unwrapped, because another post-processor may have wrapped it. */
    private static WatchedDataSource watched(DataSource bean, String name) {
        DataSource dataSource = bean instanceof ScopedObject scoped ? (DataSource) scoped.getTargetObject() : bean;
        if (dataSource instanceof TransactionAwareDataSourceProxy aware
                && aware.getTargetDataSource() instanceof WatchedDataSource target) {
            return target;
        }
        try {
            return dataSource instanceof WatchedDataSource watched
                    ? watched
                    : dataSource.unwrap(WatchedDataSource.class);
        } catch (SQLException | RuntimeException unwatched) {
            throw new IllegalArgumentException(
                    "the guard cannot see the connections of data source '" + name + "': make it a bean of this"
                            + " context on which no post-processor depends, and let the @Bean method of the job return"
                            + " the job's class" + OR_LEAVE_OUT,
                    unwatched);
        }
    }

    static void requireNoBypass(ListableBeanFactory beans, WatchedDataSource watched) {
        beans.getBeansOfType(DataSourceTransactionManager.class, false, false).forEach((name, manager) -> {
            if (manager.getDataSource() == watched.unwatched()) {
                throw new MandateConfigurationException(
                        "The transaction manager '" + name
                                + "' has the object behind the DataSource bean, so its transactions would have no"
                                + " guard.",
                        "Inject the DataSource bean into its @Bean method.");
            }
        });
    }
}
