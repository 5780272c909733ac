package io.mandate.spring.boot.internal.scan;

import io.mandate.spring.boot.Elections;
import io.mandate.spring.boot.LeaderOnly;
import io.mandate.spring.boot.LeaderScheduled;
import io.mandate.spring.boot.LeaderTasks;
import io.mandate.spring.boot.WithLock;
import io.mandate.spring.boot.internal.advice.LeaderOnlyAdvisor;
import io.mandate.spring.boot.internal.advice.WithLockAdvisor;
import io.mandate.spring.boot.internal.annotations.AnnotationTexts;
import io.mandate.spring.boot.internal.calls.Calls;
import io.mandate.spring.boot.internal.calls.ManagerListeners;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidate;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import io.mandate.spring.boot.internal.candidates.TasksAtShutdown;
import io.mandate.spring.boot.internal.checks.JobObserver;
import io.mandate.spring.boot.internal.jdbc.EntitiesUnderLock;
import io.mandate.spring.boot.internal.jdbc.GuardReports;
import io.mandate.spring.boot.internal.jdbc.LockFences;
import io.mandate.spring.boot.internal.jobs.JobDefaults;
import io.mandate.spring.boot.internal.properties.JobSettings;
import io.mandate.spring.boot.internal.properties.MethodProperties;
import io.mandate.spring.boot.internal.scheduling.JobProcessor;
import io.mandate.spring.boot.internal.scheduling.ScheduledJobs;
import java.util.Optional;
import java.util.function.Function;
import org.springframework.aop.config.AopConfigUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.context.annotation.Role;
import org.springframework.core.type.AnnotationMetadata;

/**
 * Registers the beans that process {@link LeaderOnly}, {@link LeaderScheduled} and {@link WithLock}. The
 * auto-configuration imports this class, so applications do not need to.
 */
@Configuration(proxyBeanMethods = false)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
@EnableConfigurationProperties({JobSettings.class, MethodProperties.class})
@Import(LeaderAnnotationsConfiguration.Proxies.class)
public class LeaderAnnotationsConfiguration {
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    LeaderOnlyAdvisor leaderOnlyAdvisor(
            ObjectProvider<ApplicationCandidates> candidates,
            ObjectProvider<MethodProperties> properties,
            ConfigurableListableBeanFactory beans) {
        return new LeaderOnlyAdvisor(
                candidates,
                () -> beans.getBean(JobDefaults.class).sessions(),
                properties,
                new AnnotationTexts(beans),
                new Calls(beans));
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    WithLockAdvisor withLockAdvisor(ObjectProvider<Elections> elections, ConfigurableListableBeanFactory beans) {
        return new WithLockAdvisor(
                elections,
                beans.getBeanProvider(JobObserver.class),
                () -> Calls.JDBC
                        ? Optional.ofNullable(
                                beans.getBeanProvider(LockFences.class).getIfAvailable())
                        : Optional.empty(),
                name -> beans.getBeanProvider(ApplicationCandidates.class)
                        .ifAvailable(candidates -> candidates.addLock(name)),
                new AnnotationTexts(beans),
                new Calls(beans));
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    @ConditionalOnClass(name = Calls.TRANSACTION_MANAGER)
    static BeanPostProcessor mandateThreadTransactions() {
        return new ManagerListeners(() -> {
            if (Calls.JDBC) {
                EntitiesUnderLock.transactionHasBegun();
            }
        });
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static BeanFactoryPostProcessor mandateJobProcessor() {
        return JobProcessor::install;
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static BeanPostProcessor mandateBeanProxies(ConfigurableListableBeanFactory beans) {
        return new BeanProxies(beans);
    }

    @Bean
    ScheduledJobs mandateScheduledJobs(
            ApplicationContext context, JobDefaults defaults, ConfigurableListableBeanFactory beans) {
        return new ScheduledJobs(context, defaults, candidatesOf(beans));
    }

    @Bean
    LeaderTasks mandateLeaderTasks(ScheduledJobs jobs) {
        return jobs::guarded;
    }

    /** The candidates are looked up late, because Spring would stop the beans that depend on them before them. */
    private static Function<String, ApplicationCandidate> candidatesOf(ConfigurableListableBeanFactory beans) {
        return election -> beans.getBean(ApplicationCandidates.class).in(new AnnotationTexts(beans).resolve(election));
    }

    @Bean
    JobDefaults mandateJobDefaults(JobSettings properties, ApplicationContext context) {
        return new JobDefaults(properties, context);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static GuardReports mandateGuardReports() {
        return new GuardReports();
    }

    /** This bean must not depend on the candidates, because Spring would then stop it before them. */
    @Bean
    TasksAtShutdown mandateTasksAtShutdown(ApplicationContext context, ConfigurableListableBeanFactory beans) {
        return new TasksAtShutdown(context, beans);
    }

    @Bean
    AnnotatedBeans mandateAnnotatedBeans(
            ConfigurableListableBeanFactory beans,
            ApplicationCandidates candidates,
            JobDefaults jobs,
            WithLockAdvisor locks) {
        return new AnnotatedBeans(beans, candidates, jobs, locks);
    }

    /** Registers Spring's auto-proxy creator, so that the annotations work even with {@code spring.aop.auto=false}. */
    static final class Proxies implements ImportBeanDefinitionRegistrar {
        @Override
        public void registerBeanDefinitions(AnnotationMetadata importer, BeanDefinitionRegistry registry) {
            AopConfigUtils.registerAutoProxyCreatorIfNecessary(registry);
        }
    }
}
