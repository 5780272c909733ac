package io.mandate.spring.boot.internal.executors;

import io.mandate.election.internal.run.ExecutorCalls;
import io.mandate.spring.boot.internal.annotations.GuardUse;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Supplier;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.SyncTaskExecutor;
import org.springframework.core.task.TaskExecutor;
import org.springframework.core.task.VirtualThreadTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

/** Makes the executors and {@code @Async} methods of an application with a guard pass that guard on. */
public final class FollowedExecutors implements BeanPostProcessor {
    private final Supplier<GuardUse> use;

    /** The beans that no proxy can follow. */
    private final Set<Executor> unfollowed =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    public FollowedExecutors(Supplier<GuardUse> use) {
        this.use = use;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof TaskExecutor && isNeeded()) {
            AsyncCalls.decorateIfKnown(bean);
        }
        return bean;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof Advised proxy && AsyncCalls.areMadeBy(proxy) && isNeeded()) {
            AsyncCalls.follow(proxy);
        }
        if (bean instanceof ThreadPoolTaskExecutor executor && isNeeded()) {
            AsyncCalls.forgetRejected(executor);
        }
        if (bean instanceof Executor executor && !AsyncCalls.isKnown(bean) && !needsNoProxy(executor)) {
            Executor followed = use.get() == GuardUse.GUARDED ? ExecutorProxies.follow(executor) : executor;
            if (followed == executor) {
                unfollowed.add(executor);
            }
            return followed;
        }
        return bean;
    }

    private static boolean needsNoProxy(Executor executor) {
        return executor instanceof ExecutorCalls.Followed
                || executor instanceof SyncTaskExecutor
                || executor instanceof ScopedObject
                || executor == ForkJoinPool.commonPool()
                || ExecutorCalls.isDeclaredUnguarded(executor);
    }

    /**
     * Whether a job's guard reaches an executor's tasks, or need not. A bean that this post-processor has not seen may
     * be a mock, and a proxy may stand for a lazy bean, so both pass.
     */
    public boolean covers(Executor executor, boolean isBean) {
        return needsNoProxy(executor)
                || (!unfollowed.contains(executor) && (isBean || AopUtils.isAopProxy(executor)))
                || startsThreadPerTask(executor);
    }

    private static boolean startsThreadPerTask(Executor executor) {
        return executor instanceof SimpleAsyncTaskExecutor
                || executor instanceof VirtualThreadTaskExecutor
                || executor.getClass().getName().equals("java.util.concurrent.ThreadPerTaskExecutor");
    }

    private boolean isNeeded() {
        return use.get() != GuardUse.NONE;
    }
}
