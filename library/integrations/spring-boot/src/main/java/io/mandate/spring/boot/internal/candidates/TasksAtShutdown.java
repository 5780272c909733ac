package io.mandate.spring.boot.internal.candidates;

import io.mandate.election.Election;
import io.mandate.election.internal.shared.integration.ElectionShutdown;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.BeanNameAware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;

/**
 * Keeps the elections of a closing application while tasks of its session-guarded jobs are unfinished, for as long as
 * Spring waits for its executors, and at least for the drain timeout. The other beans stop meanwhile, as they would
 * without the guard. The steps follow Spring's shutdown:
 *
 * <ol>
 *   <li>The candidates stop first, and wait for their runs, but not for tasks.
 *   <li>Spring stops its executors, and waits for their running tasks.
 *   <li>This bean stops, and waits for the rest of the drain timeout, because some executors are not waited for.
 *   <li>Spring destroys the executors, which may await their termination.
 *   <li>This bean is destroyed, and the elections are released.
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class TasksAtShutdown
        implements SmartLifecycle, ApplicationListener<ContextClosedEvent>, DisposableBean, BeanNameAware {
    /** The phase after the one in which Spring stops its executors. */
    private static final int PHASE = Integer.MAX_VALUE / 2 - 1;

    /** The bean whose destruction closes the election runtime, before the store is closed. */
    private static final String RUNTIME_SHUTDOWN = "mandateRuntimeShutdown";

    /** The bean factory's field with the beans that it destroys, in the reverse order. Spring has no getter for it. */
    private static final String DISPOSABLE = "disposableBeans";

    private final ApplicationContext context;
    private final ConfigurableListableBeanFactory beans;
    private final List<ElectionShutdown> shutdowns = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Boolean> executorsDestroyed = new CompletableFuture<>();

    private volatile String name = "";
    private volatile boolean isRunning;
    private volatile boolean isClosing;

    /** When the candidates' stop timeout ends, by {@link System#nanoTime}. */
    private volatile long deadlineNanos;

    public TasksAtShutdown(ApplicationContext context, ConfigurableListableBeanFactory beans) {
        this.context = context;
        this.beans = beans;
    }

    @Override
    public void setBeanName(String name) {
        this.name = name;
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        // Ignore the events of child contexts, which Spring also delivers to this listener.
        if (event.getApplicationContext() == context) {
            isClosing = true;
        }
    }

    /**
     * Closes an election, and returns what the candidates' stop has to wait for. If the context is only stopped, no
     * executor is destroyed, so the stop waits for the tasks itself.
     */
    CompletableFuture<Void> close(Election election, Duration stopTimeout) {
        if (!isClosing) {
            return election.closeAsync();
        }
        deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(stopTimeout.toMillis());
        ElectionShutdown shutdown = ElectionShutdown.begin(election, executorsDestroyed);
        shutdowns.add(shutdown);
        return shutdown.runsReturned();
    }

    @Override
    public void start() {
        isRunning = true;
    }

    @Override
    public void stop() {
        isRunning = false;
        CompletableFuture.allOf(
                        shutdowns.stream().map(ElectionShutdown::drained).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
                .join();
        if (shutdowns.stream().anyMatch(shutdown -> !shutdown.closed().isDone())) {
            // Spring destroys a bean after its dependents. The elections move back only now that it matters.
            beans.registerDependentBean(RUNTIME_SHUTDOWN, name);
            destroyedUpToLastExecutor().forEach(bean -> beans.registerDependentBean(name, bean));
        }
    }

    /**
     * Returns the beans that Spring destroys up to its last executor, in Spring's own order, which applications rely
     * on. The beans that the elections need are left out.
     */
    private List<String> destroyedUpToLastExecutor() {
        List<String> executors = List.of(beans.getBeanNamesForType(Executor.class, false, false));
        DirectFieldAccessor fields = new DirectFieldAccessor(beans);
        List<String> disposable = new ArrayList<>(executors);
        if (fields.isReadableProperty(DISPOSABLE)
                && fields.getPropertyValue(DISPOSABLE) instanceof Map<?, ?> registered) {
            synchronized (registered) {
                disposable = new ArrayList<>(registered.keySet().stream()
                        .map(String::valueOf)
                        .dropWhile(bean -> !executors.contains(bean))
                        .toList());
            }
        }
        Set<String> needed = new HashSet<>(List.of(beans.getBeanNamesForType(DataSource.class, false, false)));
        addWithDependencies(RUNTIME_SHUTDOWN, needed);
        disposable.removeIf(bean -> needed.contains(bean) || bean.equals(name));
        Collections.reverse(disposable);
        return disposable;
    }

    private void addWithDependencies(String bean, Set<String> all) {
        all.add(bean);
        for (String dependency : beans.getDependenciesForBean(bean)) {
            if (!all.contains(dependency)) {
                addWithDependencies(dependency, all);
            }
        }
    }

    @Override
    public void destroy() {
        executorsDestroyed.complete(true);
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
