package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.spi.jdbc.WatchedDataSource;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.RequestTimeout;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.Stores;
import io.mandate.election.store.records.EmulatedLeases;
import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.store.jdbc.JdbcOptions;
import io.mandate.store.jdbc.JdbcStore;
import jakarta.annotation.PreDestroy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Properties;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Creates the {@link LeaseStore} bean from the {@code mandate.store.*} properties, unless the application defines its
 * own.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnMissingBean(LeaseStore.class)
@EnableConfigurationProperties(StoreProperties.class)
class StoreConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(StoreConfiguration.class);

    private @Nullable EmbeddedStore embedded;

    @Bean
    LeaseStore mandateStore(
            StoreProperties properties,
            ObjectProvider<DataSource> dataSources,
            ConfigurableListableBeanFactory beans,
            Environment environment) {
        if (!MandateProperties.isEnabled(environment)) {
            LOG.warn("elections-switched-off cause=\"mandate.enabled=false\" consequence=\"no job runs, and locks"
                    + " exclude only the threads of this process\"");
            return new EmulatedLeases(new LocalRecords());
        }
        try {
            LeaseStore store = open(properties, dataSources, environment, beans);
            followTtlUnlessSet(store, "mandate.store", environment);
            UndeclaredReplication.refuse(store, properties, beans.getBeanClassLoader());
            for (String dataSource : beans.getBeanNamesForType(DataSource.class, false, false)) {
                beans.registerDependentBean(dataSource, "mandateStore"); // so that it is closed later
            }
            LOG.info(
                    "store-opened store=\"{}\"",
                    LogText.escaped(store.guarantees().store()));
            return store;
        } catch (IllegalArgumentException | StoreException | IOException refused) {
            throw new MandateConfigurationException(refused, "Check the properties mandate.store.*.");
        }
    }

    private static void followTtlUnlessSet(LeaseStore store, String prefix, Environment environment) {
        if (!Binder.get(environment).bind(prefix + ".timeout", String.class).isBound()) {
            RequestTimeout.followTtl(store);
        }
    }

    /** Opens the other store of a move, whose properties have this prefix. */
    static LeaseStore openForMove(String prefix, StoreProperties properties, ConfigurableApplicationContext context) {
        if (properties.embedded().dataDir() != null) {
            throw new IllegalArgumentException(
                    prefix + " cannot start a node: give the client URLs of the running nodes as its url");
        }
        try {
            LeaseStore store = new StoreConfiguration()
                    .open(
                            properties,
                            context.getBeanProvider(DataSource.class),
                            context.getEnvironment(),
                            context.getBeanFactory());
            followTtlUnlessSet(store, prefix, context.getEnvironment());
            return store;
        } catch (IOException ofEmbeddedNode) {
            throw new UncheckedIOException(ofEmbeddedNode);
        }
    }

    private LeaseStore open(
            StoreProperties properties,
            ObjectProvider<DataSource> dataSources,
            Environment environment,
            ConfigurableListableBeanFactory beans)
            throws IOException {
        ClassLoader classes = Objects.requireNonNull(beans.getBeanClassLoader());
        String url = url(properties, dataSources, environment);
        String directory = properties.embedded().dataDir();
        if (url != null && directory != null) {
            throw new IllegalArgumentException("url and embedded.data-dir name two stores: remove one");
        }
        String database = properties.mongodb().database();
        if (database != null) {
            if (url != null || directory != null) {
                throw new IllegalArgumentException("mongodb.database and " + (url != null ? "url" : "embedded.data-dir")
                        + " name two stores: remove one");
            }
            require(
                    "io.mandate.store.mongodb.MongoStore",
                    classes,
                    "Add the dependency io.mandate:mandate-store-mongodb.");
            return ApplicationMongoStore.open(beans, database, properties);
        }
        if (url != null && StringUtils.startsWithIgnoreCase(url, "jdbc:")) {
            Properties login = StoreCredentials.of(url, environment);
            DataSource pool = dataSources.getIfUnique();
            return pool == null
                    ? JdbcStore.open(url, login, options(properties, null))
                    : JdbcStore.openInPlaceOf(withoutSpringProxies(pool), url, login, options(properties, null));
        }
        if (url != null) {
            if (url.matches("(?i)(etcd|http)s?:.*")) {
                requireEtcdClient(classes);
            }
            return Stores.open(url, properties.timeout(), classes);
        }
        if (directory != null) {
            require("io.mandate.server.Node", classes, "Add the dependency io.mandate:mandate-server.");
            requireEtcdClient(classes);
            embedded = new EmbeddedStore(Path.of(directory), properties.embedded());
            return embedded.connect();
        }
        return on(dataSources.getIfUnique(), properties, environment, classes);
    }

    /**
     * Returns the store's URL, or null if none is configured. The command-line tool's variable {@code MANDATE_STORE} is
     * used only if nothing else selects a store. {@code mandate run} sets that variable for the program that it starts,
     * and must not thereby send that program's elections to another store.
     */
    private static @Nullable String url(
            StoreProperties properties, ObjectProvider<DataSource> dataSources, Environment environment) {
        String variable = environment.getProperty("mandate.store", "");
        if (variable.isBlank() || variable.equals(properties.url())) {
            return properties.url();
        }
        if (properties.url() == null
                && properties.embedded().dataDir() == null
                && properties.mongodb().database() == null
                && dataSources.getIfUnique() == null) {
            return variable.matches("(?s)[^:]*:\\d+(,.*)?|\\[.*") ? "etcd://" + variable : variable;
        }
        LOG.warn("store-variable-ignored cause=\"MANDATE_STORE or mandate.store is set, and the application has another"
                + " store\" remedy=\"to elect there, set MANDATE_STORE_URL or mandate.store.url\"");
        return properties.url();
    }

    private static void requireEtcdClient(ClassLoader classes) {
        require("io.mandate.store.etcd.EtcdStore", classes, "Add the dependency io.mandate:mandate-store-etcd.");
        require("io.netty.channel.IoHandler", classes, "Set the Maven or Gradle property netty.version to 4.2.x.");
    }

    private static void require(String type, ClassLoader classes, String remedy) {
        if (!ClassUtils.isPresent(type, classes)) {
            throw new MandateConfigurationException("The store needs the class " + type + ".", remedy);
        }
    }

    private static LeaseStore on(
            @Nullable DataSource dataSource, StoreProperties properties, Environment environment, ClassLoader classes) {
        if (dataSource == null) {
            throw new MandateConfigurationException(
                    "Elections need a store, and there is no mandate.store.url and no single or primary DataSource.",
                    "Set mandate.store.url, for example to etcd://host:2379 or kubernetes:, or define a"
                            + " DataSource or a LeaseStore. For the application's MongoClient, set"
                            + " mandate.store.mongodb.database. In a test, use @AutoConfigureMandate.");
        }
        DataSource pool = withoutSpringProxies(dataSource);
        JdbcOptions options = options(properties, properties.jdbc().notifications() ? pool : null);
        Boolean own = properties.jdbc().ownConnections();
        if (own == null && ClassUtils.isPresent("org.crac.Resource", classes)) {
            LOG.warn("store-shares-pool cause=\"a checkpoint of CRaC allows no open connections\" consequence=\"terms"
                    + " end if the application uses all connections for a TTL\" remedy=\"set"
                    + " mandate.store.jdbc.own-connections to true, or to false for checkpoints\"");
            return JdbcStore.borrowing(pool, options);
        }
        if (Boolean.FALSE.equals(own)) {
            return JdbcStore.borrowing(pool, options);
        }
        boolean chosen = Binder.get(environment)
                .bind("mandate.store.jdbc.notifications", Boolean.class)
                .isBound();
        return properties.jdbc().listenIfPossible() && !chosen
                ? JdbcStore.listeningIfPossible(pool, options)
                : JdbcStore.on(pool, options);
    }

    /**
     * Unwraps the proxies that are known to use their target's database. They are recognized by their class names,
     * because Spring JDBC and OpenTelemetry are optional. The store's requests thus stay out of the traces too.
     */
    private static DataSource withoutSpringProxies(DataSource dataSource) {
        if (dataSource instanceof WatchedDataSource watched) {
            return withoutSpringProxies(watched.unwatched());
        }
        String type = dataSource.getClass().getName();
        if (type.startsWith("io.opentelemetry.")
                && AopProxyUtils.getSingletonTarget(dataSource) instanceof DataSource traced) {
            return withoutSpringProxies(traced);
        }
        boolean transparent = type.equals("org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy")
                || type.equals("org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy");
        return transparent
                        && new BeanWrapperImpl(dataSource).getPropertyValue("targetDataSource")
                                instanceof DataSource target
                ? withoutSpringProxies(target)
                : dataSource;
    }

    private static JdbcOptions options(StoreProperties properties, @Nullable DataSource notifications) {
        return new JdbcOptions(
                properties.jdbc().table(), properties.jdbc().replication(), properties.timeout(), notifications, false);
    }

    /** Stops the embedded node. Spring has closed the store by now, because it destroys beans in reverse order. */
    @PreDestroy
    void stopNode() {
        if (embedded != null) {
            embedded.close();
        }
    }
}
