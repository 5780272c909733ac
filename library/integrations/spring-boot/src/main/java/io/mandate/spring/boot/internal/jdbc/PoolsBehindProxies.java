package io.mandate.spring.boot.internal.jdbc;

import io.mandate.election.spi.jdbc.WatchedDataSource;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadata;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadataProvider;

/**
 * Passes the real pool, instead of a guard's proxy, to Spring Boot's providers of pool metadata. The providers read the
 * pool's fields, which are empty in the proxy, so the pool's gauges would otherwise vanish.
 */
public final class PoolsBehindProxies implements BeanPostProcessor {
    /**
     * The class name of the providers' interface. An application may lack that interface, because Spring Boot 4 has it
     * in a separate module.
     */
    public static final String PROVIDER = "org.springframework.boot.jdbc.metadata.DataSourcePoolMetadataProvider";

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        // Wrap only Spring Boot's providers, because an application's own provider may be injected by its class.
        return bean instanceof DataSourcePoolMetadataProvider provider
                        && bean.getClass().getName().startsWith("org.springframework.boot.")
                ? (DataSourcePoolMetadataProvider) dataSource -> ask(provider, dataSource)
                : bean;
    }

    /**
     * Returns the metadata of the innermost pool. A proxy may wrap the pool, each data source that wraps the pool, and
     * the data source from which the pool takes its connections.
     */
    private static @Nullable DataSourcePoolMetadata ask(DataSourcePoolMetadataProvider provider, DataSource source) {
        DataSourcePoolMetadata outer = provider.getDataSourcePoolMetadata(source);
        try {
            DataSourcePoolMetadata inner = outer != null && source.isWrapperFor(WatchedDataSource.class)
                    ? ask(provider, source.unwrap(WatchedDataSource.class).unwatched())
                    : null;
            return inner == null ? outer : inner;
        } catch (SQLException | RuntimeException asWithoutTenant) {
            return outer;
        }
    }
}
