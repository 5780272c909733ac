package io.mandate.spring.boot.internal;

import io.mandate.election.job.GuardedRuns;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.sql.Connection;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.RawTargetAccess;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * A bean post-processor that wraps each data source in a proxy, so that the statements of a {@code @GuardedJob} can be
 * checked for writes that bypass its guard. It does nothing in an application without such a job or a
 * {@link JobObserver}.
 */
public final class WatchedDataSources implements BeanPostProcessor {
    /** Without {@link RawTargetAccess}, Spring would return the proxy in place of its target. */
    public interface Watched extends WatchedDataSource, RawTargetAccess {
        @Override
        DataSource unwatched();
    }

    private final SingletonSupplier<Boolean> hasJob;
    private final SingletonSupplier<Optional<JobObserver>> observer;

    /** @param job the annotation of guarded jobs */
    public WatchedDataSources(ListableBeanFactory beans, Class<? extends Annotation> job) {
        this.observer = SingletonSupplier.of(
                () -> beans.getBeanProvider(JobObserver.class).stream().findFirst());
        this.hasJob = SingletonSupplier.of(() -> Stream.of(beans.getBeanNamesForType(Object.class, true, false))
                .flatMap(name -> Stream.ofNullable(beans.getType(name, false)))
                .filter(type -> !type.getName().startsWith("org.springframework."))
                .flatMap(type -> Stream.of(ReflectionUtils.getAllDeclaredMethods(type)))
                .anyMatch(method -> AnnotatedElementUtils.hasAnnotation(method, job)));
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        boolean isExecutor = bean instanceof ThreadPoolTaskExecutor
                || (bean instanceof SimpleAsyncTaskExecutor && !(bean instanceof TaskScheduler));
        if (isExecutor && hasJob.obtain()) {
            AsyncCalls.decorate(bean);
        }
        return bean;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof Advised proxy && AsyncCalls.areMadeBy(proxy) && hasJob.obtain()) {
            AsyncCalls.follow(proxy);
        }
        return bean instanceof DataSource dataSource && (observer.obtain().isPresent() || hasJob.obtain())
                ? watched(dataSource)
                : bean;
    }

    private DataSource watched(DataSource target) {
        if (target instanceof WatchedDataSource) {
            return target;
        }
        if (target instanceof TransactionAwareDataSourceProxy aware) {
            // Transactions are bound to its target, whose connections it hands out.
            aware.setTargetDataSource(watched(Objects.requireNonNull(aware.getTargetDataSource())));
            return aware;
        }
        ProxyFactory proxy = new ProxyFactory(target);
        proxy.setProxyTargetClass(canBeExtended(ClassUtils.getUserClass(target)));
        proxy.addInterface(Watched.class);
        proxy.addAdvice((MethodInterceptor) call -> invoke(target, (ProxyMethodInvocation) call));
        return (DataSource) proxy.getProxy();
    }

    /** A subclass can still be injected as the pool's own type. */
    private static boolean canBeExtended(Class<?> type) {
        Method connect = ClassUtils.getMethod(type, "getConnection", new Class<?>[0]);
        return !Modifier.isFinal(type.getModifiers() | connect.getModifiers())
                && !Modifier.isPrivate(type.getModifiers());
    }

    private @Nullable Object invoke(DataSource target, ProxyMethodInvocation call) throws Throwable {
        boolean asksForProxy = call.getArguments().length == 1 && call.getArguments()[0] == WatchedDataSource.class;
        return switch (call.getMethod().getName()) {
            case "getConnection" -> GuardedRuns.connect(target, () -> connect(call));
            case "unwatched" -> target;
            case "unwrap" -> asksForProxy ? call.getProxy() : call.proceed();
            case "isWrapperFor" -> asksForProxy ? true : call.proceed();
            default -> call.proceed();
        };
    }

    private Connection connect(MethodInvocation call) throws Exception {
        Connection real = (Connection) AsyncCalls.proceed(call).orElseThrow();
        return observer.obtain().map(test -> test.opened(real)).orElse(real);
    }
}
