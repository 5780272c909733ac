package io.mandate.spring.boot.internal.jdbc;

import io.mandate.election.job.Unguarded;
import io.mandate.election.spi.FrameworkJobs;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import io.mandate.spring.boot.internal.annotations.GuardUse;
import io.mandate.spring.boot.internal.annotations.JobNames;
import io.mandate.spring.boot.internal.calls.Invocations;
import io.mandate.spring.boot.internal.checks.JobObserver;
import io.mandate.spring.boot.internal.properties.JobSettings.SessionGuarding;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.sql.Connection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.RawTargetAccess;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * A bean post-processor that wraps each data source in a proxy, so that jobs with a guard see the connections that they
 * borrow. It does nothing in an application without a guard or a {@link JobObserver}.
 */
public final class WatchedDataSources implements BeanPostProcessor {
    /**
     * The interface of the data source proxies. It extends {@link RawTargetAccess}, because Spring would otherwise make
     * {@link #unwatched} return the proxy instead of the real data source.
     */
    public interface Watched extends WatchedDataSource, RawTargetAccess {
        @Override
        DataSource unwatched();
    }

    private final Supplier<GuardUse> use;

    private final BooleanSupplier hasLocks;
    private final DirectAddress direct;
    private final SingletonSupplier<Optional<LockFences>> locks;
    private final SingletonSupplier<Optional<JobObserver>> observer;

    private final SessionGuarding guarding;
    private final SingletonSupplier<GuardReports> reports;
    private final ListableBeanFactory beans;

    /** The data sources that are being initialised, as they were before another post-processor could wrap them. */
    private final Map<String, DataSource> declared = new ConcurrentHashMap<>();

    public WatchedDataSources(
            ListableBeanFactory beans,
            SessionGuarding guarding,
            Supplier<GuardUse> use,
            BooleanSupplier hasLocks,
            DirectAddress direct) {
        this.direct = direct;
        this.hasLocks = hasLocks;
        this.locks = SingletonSupplier.of(() ->
                Optional.ofNullable(beans.getBeanProvider(LockFences.class).getIfAvailable()));
        this.beans = beans;
        this.use = use;

        this.guarding = guarding;
        this.reports = SingletonSupplier.of(() -> beans.getBean(GuardReports.class));
        this.observer = SingletonSupplier.of(
                () -> beans.getBeanProvider(JobObserver.class).stream().findFirst());
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof DataSource dataSource) {
            declared.put(name, dataSource);
        }
        return bean;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        DataSource original = declared.remove(name);
        if (!(bean instanceof DataSource dataSource)) {
            return bean;
        }
        DataSource own = Objects.requireNonNullElse(original, dataSource);
        boolean isNeeded = observer.obtain().isPresent()
                || hasLocks.getAsBoolean()
                || switch (use.get()) {
                    case NONE -> false;
                    // A proxy of another type could fail an application that has no job after all.
                    case UNKNOWN -> canBeExtended(dataSource) || !own.getClass().isInstance(dataSource);
                    case GUARDED -> true;
                };
        return isNeeded ? watched(dataSource, own, name) : bean;
    }

    /** Wraps a data source in a proxy that shows its connections to the guards, unless it has such a proxy already. */
    private DataSource watched(DataSource target, DataSource original, String bean) {
        if (target instanceof TransactionAwareDataSourceProxy aware && !(target instanceof WatchedDataSource)) {
            // Wrap the target instead of Spring's proxy, because transactions are bound to the target, and the proxy
            // hands out the target's connections.
            aware.setTargetDataSource(watched(Objects.requireNonNull(aware.getTargetDataSource()), original, bean));
            return aware;
        }
        String name = JobNames.withoutScope(bean);
        reports.obtain().name(WatchedDataSource.targetOf(target), name);
        if (target instanceof WatchedDataSource) {
            return target;
        }
        locks.obtain().filter(fences -> hasLocks.getAsBoolean()).ifPresent(LockFences::use);
        boolean isLeftOut = guarding.unguardedDataSources().contains(name);
        FixedTarget proxy = new FixedTarget(target);
        proxy.setProxyTargetClass(canBeExtended(target));
        proxy.addInterface(Watched.class);
        proxy.addAdvice((MethodInterceptor) call -> invoke(target, isLeftOut, (ProxyMethodInvocation) call));
        return (DataSource) proxy.proxyOf(
                original,
                () -> beans.getBeanProvider(ConfigurationPropertiesBindingPostProcessor.class)
                        .ifUnique(binder -> binder.postProcessBeforeInitialization(original, bean)));
    }

    /** Whether the proxy can be a subclass, which is preferred because it can be injected as the pool's own type. */
    private static boolean canBeExtended(DataSource target) {
        Class<?> type = ClassUtils.getUserClass(target);
        // Spring takes some wrappers for generated subclasses, and would extend their superclass.
        if (!DataSource.class.isAssignableFrom(type)) {
            return false;
        }
        Method connect = ClassUtils.getMethod(type, "getConnection", new Class<?>[0]);
        return !Modifier.isFinal(type.getModifiers() | connect.getModifiers())
                && !Modifier.isPrivate(type.getModifiers());
    }

    private @Nullable Object invoke(DataSource target, boolean isLeftOut, ProxyMethodInvocation call) throws Throwable {
        boolean asksForProxy = call.getArguments().length == 1 && call.getArguments()[0] == WatchedDataSource.class;
        return switch (call.getMethod().getName()) {
            case "getConnection" ->
                isLeftOut ? Unguarded.call(() -> connect(target, call)) : connectUnderLocks(target, call);
            case "unwatched" -> target;
            case "unwrap" -> asksForProxy ? call.getProxy() : call.proceed();
            case "isWrapperFor" -> asksForProxy ? true : call.proceed();
            default -> call.proceed();
        };
    }

    private Connection connectUnderLocks(DataSource target, MethodInvocation call) throws Exception {
        Optional<LockFences> fences = locks.obtain();
        return fences.isPresent() ? fences.get().connect(target, () -> connect(target, call)) : connect(target, call);
    }

    private Connection connect(DataSource target, MethodInvocation call) throws Exception {

        UnaryOperator<Connection> opened =
                real -> observer.obtain().map(test -> test.opened(real)).orElse(real);
        Optional<Connection> ofJob =
                call.getArguments().length == 0 ? direct.connect(target, opened) : Optional.empty();
        return ofJob.isPresent()
                ? ofJob.get()
                : FrameworkJobs.connect(
                        target,
                        () -> opened.apply(
                                (Connection) Invocations.proceed(call).orElseThrow()));
    }
}
