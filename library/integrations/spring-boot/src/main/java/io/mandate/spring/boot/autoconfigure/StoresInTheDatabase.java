package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.store.LeaseStore;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitializationDetector;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Tells Spring Boot which store beans may use the application's database, so that it creates them after Flyway,
 * Liquibase and {@code schema.sql} have run. Other stores are not delayed, because a migration may need them for its
 * locks.
 */
final class StoresInTheDatabase implements DependsOnDatabaseInitializationDetector {
    private final Environment environment;

    StoresInTheDatabase(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Set<String> detect(ConfigurableListableBeanFactory beans) {
        return Stream.of(beans.getBeanNamesForType(LeaseStore.class, true, false))
                .filter(name -> name.equals("mandateStore") ? isInDatabase() : takesDataSource(beans, name))
                .collect(Collectors.toSet());
    }

    private boolean isInDatabase() {
        Binder properties = Binder.get(environment);
        return StringUtils.startsWithIgnoreCase(
                        properties.bind("mandate.store.url", String.class).orElse("jdbc:"), "jdbc:")
                && !properties
                        .bind("mandate.store.embedded.data-dir", String.class)
                        .isBound()
                && !properties
                        .bind("mandate.store.mongodb.database", String.class)
                        .isBound();
    }

    private static boolean takesDataSource(ConfigurableListableBeanFactory beans, String name) {
        Method factory = beans.containsBeanDefinition(name)
                        && beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
                ? definition.getResolvedFactoryMethod()
                : null;
        return factory != null && Stream.of(factory.getParameterTypes()).anyMatch(DataSource.class::isAssignableFrom);
    }
}
