package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.ElectionRuntime;
import io.mandate.election.internal.shared.RemovedProperty;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.Frameworks;
import io.mandate.election.store.LeaseStore;
import io.mandate.micrometer.ElectionMetrics;
import io.mandate.shedlock.MandateLockProvider;
import io.mandate.spring.boot.Elections;
import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.spring.boot.internal.annotations.GuardUse;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import io.mandate.spring.boot.internal.executors.FollowedExecutors;
import io.mandate.spring.boot.internal.executors.FollowedSchedulers;
import io.mandate.spring.boot.internal.jdbc.DirectAddress;
import io.mandate.spring.boot.internal.jdbc.JobGuards;
import io.mandate.spring.boot.internal.jdbc.LockFences;
import io.mandate.spring.boot.internal.jdbc.PoolsBehindProxies;
import io.mandate.spring.boot.internal.jdbc.SessionGuards;
import io.mandate.spring.boot.internal.jdbc.WatchedDataSources;
import io.mandate.spring.boot.internal.jobs.JobDefaults;
import io.mandate.spring.boot.internal.jpa.EarlierEntities;
import io.mandate.spring.boot.internal.jpa.SessionAges;
import io.mandate.spring.boot.internal.properties.CompositeDurations;
import io.mandate.spring.boot.internal.properties.JobSettings;
import io.mandate.spring.boot.internal.properties.JobSettings.SessionGuarding;
import io.mandate.spring.boot.internal.scan.LeaderAnnotationsConfiguration;
import io.mandate.spring.boot.internal.shedlock.GuardedSchedulerLocks;
import io.mandate.spring.boot.internal.shedlock.LocksInCode;
import io.mandate.spring.boot.internal.shedlock.ProviderLocks;
import io.mandate.spring.boot.jdbc.TransactionalGuards;
import io.mandate.spring.integration.MandateLockRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockProvider;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.core.task.VirtualThreadTaskExecutor;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Auto-configures the store and the application's candidates. Also adds the beans for JDBC, Micrometer, ShedLock and
 * Spring Integration, if those libraries are on the class path.
 */
@AutoConfiguration
@EnableConfigurationProperties({MandateProperties.class, MoveProperties.class})
@Import({
    StoreConfiguration.class,
    MoveConfiguration.class,
    LeaderAnnotationsConfiguration.class,
    ActuatorConfiguration.class
})
public class MandateAutoConfiguration {
    private static final String THREADS = "mandate-task-";

    @Bean(destroyMethod = "")
    @ConditionalOnMissingBean
    ElectionRuntime mandateRuntime() {
        return ElectionRuntime.create();
    }

    /**
     * Closes the election runtime at shutdown. This bean depends on the stores, so that it is destroyed before they are
     * closed. Its wait has a timeout, because the work that it waits for may itself have called {@code System.exit}.
     */
    @Bean
    @Lazy(false)
    DisposableBean mandateRuntimeShutdown(
            ElectionRuntime runtime, LeaseStore store, Environment environment, ConfigurableListableBeanFactory beans) {
        beans.registerDependentBean("mandateNextStore", "mandateRuntimeShutdown");
        beans.registerDependentBean("mandateMove", "mandateRuntimeShutdown");
        return () -> runtime.closeAsync().get(stopTimeout(environment).toMillis(), TimeUnit.MILLISECONDS);
    }

    private static Duration stopTimeout(Environment environment) {
        return DurationStyle.detectAndParse(
                environment.getProperty("spring.lifecycle.timeout-per-shutdown-phase", "30s"));
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static ConfigurationPropertiesBindHandlerAdvisor mandateDurations() {
        return CompositeDurations::new;
    }

    @Bean
    UnusedElections mandateUnusedElections(MandateProperties properties, ApplicationContext context) {
        RemovedProperty.refuse(context.getEnvironment()::containsProperty);
        return new UnusedElections(properties.elections().keySet(), context);
    }

    @Bean
    @ConditionalOnMissingBean
    Elections mandateElections(
            LeaseStore store,
            ElectionRuntime runtime,
            MandateProperties properties,
            UnusedElections unused,
            ObjectProvider<MoveAtStart> moves,
            ObjectProvider<NextStore> nextStores,
            ApplicationContext context) {
        MandateProperties.refuseUnknown(context.getEnvironment());
        PropertyChecks.check(context);
        Executor threads = context.getEnvironment().getProperty("spring.threads.virtual.enabled", Boolean.class, false)
                ? new VirtualThreadTaskExecutor(THREADS)
                : Frameworks.workers(runtime);
        Executor withClasses =
                Frameworks.nonBlocking(runtime, task -> threads.execute(() -> runWith(context.getClassLoader(), task)));
        Optional<MoveAtStart> move = Optional.ofNullable(moves.getIfAvailable());
        Optional<NextStore> next = Optional.ofNullable(nextStores.getIfAvailable());
        return name -> {
            unused.used(name);
            move.ifPresent(configured -> configured.beforeUse(name));
            return properties
                    .describe(next.map(other -> other.storeOf(name)).orElse(store), name)
                    .runtime(runtime)
                    .executor(withClasses)
                    .shutdownHook(false);
        };
    }

    private static void runWith(@Nullable ClassLoader classes, Runnable task) {
        ClassLoader before = ClassUtils.overrideThreadContextClassLoader(classes);
        try {
            task.run();
        } finally {
            ClassUtils.overrideThreadContextClassLoader(before);
        }
    }

    @Bean
    ApplicationCandidates mandateCandidates(
            Elections elections,
            MandateProperties properties,
            ObjectProvider<NextStore> next,
            ApplicationContext context) {
        ApplicationCandidates candidates = new ApplicationCandidates(
                elections,
                properties.defaultElection(context.getEnvironment()),
                stopTimeout(context.getEnvironment()),
                context,
                properties.enabled());
        next.ifAvailable(store -> store.takeAlong(candidates));
        return candidates;
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(JdbcTemplate.class)
    @EnableConfigurationProperties(GuardProperties.class)
    static class Guards {
        /** Examines the beans once for all post-processors, when the first of them needs the answer. */
        record LazyGuardUse(Supplier<GuardUse> found) {}

        /**
         * Creates the guards for the application's database. The bean is lazy, so only an application that injects it
         * must have exactly one data source and one transaction manager.
         */
        @Bean
        @Lazy
        @ConditionalOnMissingBean
        @DependsOnDatabaseInitialization
        TransactionalGuards mandateGuards(
                DataSource dataSource,
                PlatformTransactionManager transactions,
                GuardProperties properties,
                CommitObserver observer) {
            DatabaseGuards guards = new DatabaseGuards(dataSource, transactions, properties);
            properties.observe(dataSource, observer, guards.hasTables());
            return guards;
        }

        @Bean
        CommitObserver mandateCommitObserver() {
            return new CommitObserver();
        }

        @Bean
        @Lazy
        JobGuards mandateJobGuards(
                ListableBeanFactory beans, GuardProperties guards, MandateProperties properties, JobSettings jobs) {
            return new JobGuards(beans, guards::builder, guards.createTables(), properties.enabled() && jobs.enabled());
        }

        @Bean
        @Lazy
        SessionGuards mandateSessionGuards(ListableBeanFactory beans, Environment environment, GuardProperties guards) {
            return new SessionGuards(beans, SessionGuarding.of(environment), guards::applyTo);
        }

        /** There is none with {@code mandate.enabled=false}, because each start would issue the same tokens again. */
        @Bean
        @Lazy
        @Nullable
        LockFences mandateLockFences(ListableBeanFactory beans, Environment environment, GuardProperties guards) {
            if (!MandateProperties.isEnabled(environment) || !JobDefaults.hasDatabase(beans)) {
                return null;
            }
            return new LockFences(
                    beans,
                    guards::builder,
                    guards.createTables(),
                    SessionGuarding.of(environment).unguardedDataSources(),
                    guards.entities(),
                    main -> {
                        guards.applyTo(SessionGuard.on()).requireTables(main);
                        guards.observe(main, beans.getBean(CommitObserver.class), false);
                    });
        }

        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static LazyGuardUse mandateGuardUse(ConfigurableListableBeanFactory beans, Environment environment) {
            return new LazyGuardUse(SingletonSupplier.of(() ->
                    guardsLocks(environment) && GuardUse.hasShedLock(beans) ? GuardUse.GUARDED : GuardUse.of(beans)));
        }

        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static DirectAddress mandateDirectAddress() {
            return new DirectAddress();
        }

        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static WatchedDataSources mandateWatchedDataSources(
                ConfigurableListableBeanFactory beans,
                Environment environment,
                LazyGuardUse use,
                DirectAddress direct) {
            SessionGuarding guarding = SessionGuarding.of(environment);
            SingletonSupplier<Boolean> hasLocks =
                    SingletonSupplier.of(() -> MandateProperties.isEnabled(environment) && GuardUse.hasLocks(beans));
            return new WatchedDataSources(beans, guarding, use.found(), hasLocks::obtain, direct);
        }

        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static FollowedExecutors mandateFollowedExecutors(LazyGuardUse use) {
            return new FollowedExecutors(use.found());
        }

        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static FollowedSchedulers mandateFollowedSchedulers(LazyGuardUse use) {
            return new FollowedSchedulers(use.found());
        }

        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        @ConditionalOnClass(name = PoolsBehindProxies.PROVIDER)
        static BeanPostProcessor mandatePoolsBehindProxies() {
            return new PoolsBehindProxies();
        }

        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        @ConditionalOnClass(name = {EarlierEntities.HOLDER, EarlierEntities.SESSION})
        static BeanPostProcessor mandateSessionAges() {
            return new SessionAges();
        }
    }

    /** The guard is off with {@code mandate.enabled=false}, because each start would issue the same tokens again. */
    private static boolean guardsLocks(Environment environment) {
        return ProviderLocks.HAS_PROVIDER
                && SessionGuarding.of(environment).guarded()
                && MandateProperties.isEnabled(environment);
    }

    /**
     * Guards {@code @SchedulerLock} methods. The properties are no condition of these beans, because ahead-of-time
     * processing would decide such a condition at build time.
     */
    @Configuration(proxyBeanMethods = false)
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    @ConditionalOnClass(name = "net.javacrumbs.shedlock.core.LockProvider")
    static class SchedulerLocks {
        @Bean
        @ConditionalOnClass(name = ProviderLocks.SCHEDULER_LOCK)
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static Advisor mandateSchedulerLockAdvisor(ConfigurableListableBeanFactory beans, Environment environment) {
            return GuardedSchedulerLocks.advisor(beans, areGuarded(beans, environment));
        }

        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static GuardedSchedulerLocks mandateGuardedSchedulerLocks(
                ConfigurableListableBeanFactory beans, Environment environment) {
            return new GuardedSchedulerLocks(beans, areGuarded(beans, environment));
        }

        private static boolean areGuarded(ConfigurableListableBeanFactory beans, Environment environment) {
            boolean areGuarded = guardsLocks(environment) && JobDefaults.hasDatabase(beans);
            boolean hasJdbc =
                    ClassUtils.isPresent("org.springframework.jdbc.core.JdbcTemplate", beans.getBeanClassLoader());
            if (areGuarded && !hasJdbc && GuardUse.hasShedLock(beans)) {
                throw new MandateConfigurationException(
                        "The guard of ShedLock's locks needs Spring JDBC, which is missing.",
                        "Add spring-boot-starter-jdbc, or set " + JobSettings.GUARDED + "=false.");
            }
            return areGuarded && hasJdbc;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class Meters {
        @Bean
        @ConditionalOnMissingBean
        ElectionMetrics mandateMetrics(ElectionRuntime runtime) {
            return new ElectionMetrics(runtime);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MandateLockProvider.class)
    static class ShedLock {
        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static LocksInCode mandateLocksInCode(ConfigurableListableBeanFactory beans, Environment environment) {
            return new LocksInCode(beans, SchedulerLocks.areGuarded(beans, environment));
        }

        @Bean
        @ConditionalOnMissingBean(LockProvider.class)
        MandateLockProvider mandateLockProvider(LeaseStore store) {
            return new MandateLockProvider(store);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MandateLockRegistry.class)
    static class Integration {
        @Bean
        @ConditionalOnMissingBean(LockRegistry.class)
        MandateLockRegistry mandateLockRegistry(Elections elections) {
            try {
                return new MandateLockRegistry(() -> elections.named(MovedNames.REGISTRY), MovedNames.REGISTRY);
            } catch (IllegalArgumentException refused) {
                throw new MandateConfigurationException(refused, "Correct the properties mandate.* of the locks.");
            }
        }
    }
}
