package io.mandate.spring.boot.internal.scan;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.event.SmartApplicationListener;

/**
 * Creates the beans with jobs again after a refresh of Spring Cloud's scope. That would otherwise wait for their next
 * use, so a job could be missing on the leader. Thread-safe.
 */
final class RefreshedJobs implements SmartApplicationListener {
    private static final String REFRESHED =
            "org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent";

    private final ConfigurableListableBeanFactory beans;
    private final Set<String> names = ConcurrentHashMap.newKeySet();

    RefreshedJobs(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Notes a bean that has a job. */
    void add(String name) {
        String target = ScopedProxyUtils.getTargetBeanName(name);
        names.add(beans.containsBeanDefinition(target) ? target : name);
    }

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return type.getName().equals(REFRESHED);
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        names.stream().filter(name -> !beans.isSingleton(name)).forEach(beans::getBean);
    }
}
