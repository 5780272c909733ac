package io.mandate.spring.boot.internal.jpa;

import io.mandate.election.job.GuardedRuns;
import jakarta.persistence.EntityManagerFactory;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PreUpdateEvent;
import org.jspecify.annotations.Nullable;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Tells a guarded job the tenant of Hibernate's resolver, and refuses changes of entities that are meant for another
 * tenant than the transaction's. Hibernate sends those only at a flush, when the tenant may have changed back, so the
 * job's connection cannot tell. Thread-safe.
 */
public final class HibernateTenants {
    /** Its return type differs between versions of Hibernate. */
    private static final Method RESOLVE =
            ClassUtils.getMethod(CurrentTenantIdentifierResolver.class, "resolveCurrentTenantIdentifier");

    private static final Set<Object> FOLLOWED = Collections.newSetFromMap(new WeakHashMap<>());

    /** @param loaded the entities that were loaded under another tenant */
    private record Watch(Supplier<@Nullable String> otherTenant, IdentityHashMap<Object, String> loaded) {}

    private static final ThreadLocal<@Nullable Watch> WATCH = new ThreadLocal<>();

    private final @Nullable Object resolver;

    private HibernateTenants(@Nullable Object resolver) {
        this.resolver = resolver;
    }

    /** Returns null unless the factory is Hibernate's, and has a resolver or a routing data source. */
    public static @Nullable HibernateTenants of(@Nullable Object factory, boolean isRouted) {
        if (!(factory instanceof EntityManagerFactory jpa
                && (jpa instanceof EntityManagerFactoryInfo proxy ? proxy.getNativeEntityManagerFactory() : jpa)
                        instanceof SessionFactoryImplementor sessions)) {
            return null;
        }
        Object resolver = sessions.getCurrentTenantIdentifierResolver();
        if (resolver == null && !isRouted) {
            return null;
        }
        synchronized (FOLLOWED) {
            if (FOLLOWED.add(sessions)) {
                EventListenerRegistry registry = sessions.getEventEngine().getListenerRegistry();
                listen(registry, EventType.PERSIST);
                listen(registry, EventType.MERGE);
                listen(registry, EventType.DELETE);
                listen(registry, EventType.POST_LOAD);
                listen(registry, EventType.PRE_UPDATE);
            }
        }
        return new HibernateTenants(resolver);
    }

    /** Registers a listener as a dynamic proxy, which fits the listener interface of every Hibernate version. */
    private static <T> void listen(EventListenerRegistry registry, EventType<T> type) {
        Class<?> listener = type.baseListenerInterface();
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.getDeclaringClass() == Object.class) {
                return method.invoke(type, arguments);
            }
            Watch watch = WATCH.get();
            if (watch != null && method.getName().startsWith("on")) {
                check(watch, type.eventName(), arguments[0]);
            }
            return method.getReturnType() == boolean.class ? false : null;
        };
        @SuppressWarnings("unchecked")
        T proxy = (T) Proxy.newProxyInstance(listener.getClassLoader(), new Class<?>[] {listener}, handler);
        registry.getEventListenerGroup(type).appendListener(proxy);
    }

    private static void check(Watch watch, String name, Object event) {
        String other =
                event instanceof PreUpdateEvent update ? watch.loaded.get(update.getEntity()) : watch.otherTenant.get();
        if (other != null && event instanceof PostLoadEvent load) {
            watch.loaded.put(load.getEntity(), other);
        } else if (other != null) {
            throw GuardedRuns.refuseForTenant("Hibernate: " + name, other);
        }
    }

    /** Returns what the resolver says now; null if there is none, or if it knows no tenant. */
    public @Nullable Object current() {
        try {
            return resolver == null ? null : ReflectionUtils.invokeMethod(RESOLVE, resolver);
        } catch (RuntimeException noTenant) {
            return null;
        }
    }

    /** Watches the entities of this thread until the returned action is run. */
    public Runnable watch(Supplier<@Nullable String> otherTenant) {
        WATCH.set(new Watch(otherTenant, new IdentityHashMap<>()));
        return WATCH::remove;
    }
}
