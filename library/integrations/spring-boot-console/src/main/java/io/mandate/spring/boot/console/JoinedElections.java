package io.mandate.spring.boot.console;

import io.mandate.console.store.StoreConsole;
import io.mandate.election.ElectionMonitor;
import io.mandate.election.ElectionRuntime;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Records the names of the elections and workloads that the application joins in code, so that the console shows them
 * beside the annotated ones. It is a bean post-processor so that it monitors each election runtime before any other
 * bean can use it. Thread-safe.
 */
final class JoinedElections implements BeanPostProcessor, ElectionMonitor, InitializingBean, AutoCloseable {
    private final Set<String> names = new ConcurrentSkipListSet<>();

    /** Monitors the process-wide runtime, which every builder uses unless it is given another one. */
    @Override
    public void afterPropertiesSet() {
        ElectionRuntime.ofProcess().addMonitor(this);
    }

    @Override
    public void close() {
        ElectionRuntime.ofProcess().removeMonitor(this);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof ElectionRuntime runtime) {
            runtime.addMonitor(this);
        }
        return bean;
    }

    /**
     * Records the name of an election or workload. It skips locks, which may be numerous, and the elections of spread
     * jobs, which the console finds through their jobs.
     */
    @Override
    public void campaigns(Subject subject) {
        int spread = subject.name().lastIndexOf("/jobs/");
        boolean isOfJob = spread > 0 && names.contains(subject.name().substring(0, spread));
        if (subject.kind() != Kind.LOCK && !isOfJob && names.size() <= StoreConsole.NAMES_MAX) {
            names.add(subject.name());
        }
    }

    Set<String> names() {
        return names;
    }
}
