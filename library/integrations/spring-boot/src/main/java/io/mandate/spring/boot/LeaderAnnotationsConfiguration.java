package io.mandate.spring.boot;

import org.springframework.aop.config.AopConfigUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;

/** Makes {@link LeaderOnly} and {@link LeaderScheduled} work. The auto-configuration imports it. */
@Configuration(proxyBeanMethods = false)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
@Import(LeaderAnnotationsConfiguration.Proxies.class)
public class LeaderAnnotationsConfiguration {
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    LeaderOnlyAdvisor leaderOnlyAdvisor(ObjectProvider<ApplicationCandidates> candidates, Environment environment) {
        return new LeaderOnlyAdvisor(candidates, environment);
    }

    @Bean
    AnnotatedBeans mandateAnnotatedBeans(
            ConfigurableListableBeanFactory beans, Environment environment, ApplicationCandidates candidates) {
        return new AnnotatedBeans(beans, environment, candidates);
    }

    /** Also with {@code spring.aop.auto=false}. */
    static final class Proxies implements ImportBeanDefinitionRegistrar {
        @Override
        public void registerBeanDefinitions(AnnotationMetadata importer, BeanDefinitionRegistry registry) {
            AopConfigUtils.registerAutoProxyCreatorIfNecessary(registry);
        }
    }
}
