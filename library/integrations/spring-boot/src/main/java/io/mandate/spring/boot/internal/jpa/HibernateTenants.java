package io.mandate.spring.boot.internal.jpa;

import io.mandate.election.spi.FrameworkJobs;
import io.mandate.election.spi.jdbc.JobTenant;
import jakarta.persistence.EntityManagerFactory;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.Transaction;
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
 * Tells an exactly-once job which tenant Hibernate's resolver currently selects, and refuses entity changes that are
 * meant for a different tenant than the transaction's. The job's connection cannot detect such changes, because
 * Hibernate sends them only at a flush, when the job may have switched back to the transaction's tenant. Thread-safe.
 */
public final class HibernateTenants {
    /**
     * The resolver's method. It is called by reflection, because its return type differs between Hibernate versions.
     */
    private static final Method RESOLVE =
            ClassUtils.getMethod(CurrentTenantIdentifierResolver.class, "resolveCurrentTenantIdentifier");

    private static final Set<Object> FOLLOWED = Collections.newSetFromMap(new WeakHashMap<>());

    /**
     * The state of {@link #watch} for one thread.
     *
     * @param loaded maps each entity that was loaded under another tenant to the text that names both tenants
     */
    private record Watch(Supplier<@Nullable String> otherTenant, IdentityHashMap<Object, String> loaded) {}

    private static final ThreadLocal<@Nullable Watch> WATCH = new ThreadLocal<>();

    private final SessionFactory sessions;
    private final @Nullable Object resolver;

    private HibernateTenants(SessionFactory sessions, @Nullable Object resolver) {
        this.sessions = sessions;
        this.resolver = resolver;
    }

    /**
     * Creates an instance for an entity manager factory. Returns null if the factory is not Hibernate's, or if it has
     * neither a tenant resolver nor a routing data source.
     */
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
        return new HibernateTenants(sessions, resolver);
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
            throw FrameworkJobs.refuseForTenant("Hibernate: " + name, other);
        }
    }

    /** Returns the resolver's current tenant id, or null if there is no resolver or it knows no tenant. */
    public @Nullable Object current() {
        try {
            return resolver == null ? null : ReflectionUtils.invokeMethod(RESOLVE, resolver);
        } catch (RuntimeException noTenant) {
            return null;
        }
    }

    /** Runs work with the connection of a tenant's new transaction, whichever tenant the resolver names. */
    public void inNewTransaction(Object tenant, JobTenant.Work work) throws Exception {
        try (Session session = sessions.withOptions().tenantIdentifier(tenant).openSession()) {
            Transaction transaction = session.beginTransaction();
            try {
                work.run(session.doReturningWork(connection -> connection));
                transaction.commit();
            } finally {
                if (transaction.isActive()) {
                    transaction.rollback();
                }
            }
        }
    }

    /**
     * Checks this thread's entity changes for a wrong tenant, until the returned action is run.
     *
     * @param otherTenant returns null while the transaction's tenant is current, and otherwise a text that names both
     *     tenants
     */
    public Runnable watch(Supplier<@Nullable String> otherTenant) {
        WATCH.set(new Watch(otherTenant, new IdentityHashMap<>()));
        return WATCH::remove;
    }
}
