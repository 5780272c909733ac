package io.mandate.spring.boot.internal.jdbc;

import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.TargetSource;
import org.springframework.aop.framework.ProxyFactory;

/**
 * Makes the proxy of a data source, and keeps that data source behind it.
 *
 * <p>A refresh by Spring Cloud binds the properties of a bean again. For a proxy it instead builds a new object from
 * the target's class alone, without the {@code @Bean} method, and sets it as the target. Such a pool has no URL. A
 * proxy that hides its target would avoid that, but older versions need the target to leave HikariCP's sealed settings
 * alone.
 */
final class FixedTarget extends ProxyFactory {
    private static final long serialVersionUID = 1L;

    /** Null until the proxy is made. */
    private transient @Nullable Class<?> declared;

    private transient @Nullable Runnable rebind;

    FixedTarget(DataSource target) {
        super(target);
    }

    /**
     * @param original the bean as the application has declared it, which the target may wrap
     * @param rebind runs in place of a change of the target
     */
    Object proxyOf(DataSource original, Runnable rebind) {
        Object proxy = getProxy();
        this.declared = original.getClass();
        this.rebind = rebind;
        return proxy;
    }

    /**
     * Names the class to which the properties were bound, by which a refresh decides whether to leave the bean alone.
     */
    @Override
    public @Nullable Class<?> getTargetClass() {
        return declared == null ? super.getTargetClass() : declared;
    }

    @Override
    public void setTargetSource(@Nullable TargetSource source) {
        if (rebind == null) {
            super.setTargetSource(source);
        } else {
            rebind.run();
        }
    }
}
