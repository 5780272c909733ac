package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.spi.jdbc.WatchedDataSource;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadataProvider;

/**
 * Shows Spring Boot's providers of pool metadata the pool in place of a guard's proxy. They read the pool's fields,
 * which are empty in the proxy, so the gauges of the pool would vanish.
 */
final class PoolsBehindProxies implements BeanPostProcessor {
    /** The providers' interface moved to a module of its own in Spring Boot 4, which an application may lack. */
    static final String PROVIDER = "org.springframework.boot.jdbc.metadata.DataSourcePoolMetadataProvider";

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        // An application's own provider may be injected by its class.
        return bean instanceof DataSourcePoolMetadataProvider provider
                        && bean.getClass().getName().startsWith("org.springframework.boot.")
                ? (DataSourcePoolMetadataProvider) dataSource -> provider.getDataSourcePoolMetadata(pool(dataSource))
                : bean;
    }

    /** A proxy may stand before the pool, and before each data source that wraps it. */
    private static DataSource pool(DataSource dataSource) {
        try {
            return dataSource.isWrapperFor(WatchedDataSource.class)
                    ? pool(dataSource.unwrap(WatchedDataSource.class).unwatched())
                    : dataSource;
        } catch (SQLException | RuntimeException asWithoutTenant) {
            return dataSource;
        }
    }
}
