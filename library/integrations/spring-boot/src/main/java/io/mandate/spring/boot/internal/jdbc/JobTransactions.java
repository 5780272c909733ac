package io.mandate.spring.boot.internal.jdbc;

import io.mandate.election.guard.GuardedAction;
import io.mandate.election.internal.shared.CallerWarning;
import io.mandate.election.job.GuardedRuns;
import io.mandate.election.job.Pieces;
import io.mandate.election.spi.jdbc.JobTenant;
import io.mandate.spring.boot.internal.jpa.EarlierEntities;
import io.mandate.spring.boot.internal.jpa.HibernateTenants;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.util.List;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.annotation.TransactionManagementConfigurer;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Runs the work of a {@code @GuardedJob} in new transactions of the job's Spring transaction manager. A
 * {@code @Transactional} on the job's method sets their isolation level and timeout.
 */
record JobTransactions(
        PlatformTransactionManager manager,
        DataSource dataSource,
        TransactionDefinition definition,
        @Nullable HibernateTenants hibernate,
        boolean createsTables,
        int openMax,
        CallerWarning tenantCleared)
        implements GuardedRuns.Transactions {
    private static final boolean HAS_HIBERNATE =
            ClassUtils.isPresent("org.hibernate.Session", JobTransactions.class.getClassLoader());

    /** Tracks the tenant of this thread's job transaction. It is null unless the work of a slot or piece is running. */
    private static final ThreadLocal<@Nullable Tenants> TENANTS = new ThreadLocal<>();

    private static final List<Integer> JOINING = List.of(
            TransactionDefinition.PROPAGATION_REQUIRED,
            TransactionDefinition.PROPAGATION_SUPPORTS,
            TransactionDefinition.PROPAGATION_MANDATORY);

    /**
     * @param qualifier names the manager; empty for the manager that {@code @Transactional} would use
     * @throws IllegalArgumentException if a guard could not protect these transactions
     */
    static JobTransactions of(
            ListableBeanFactory beans,
            Object bean,
            Method method,
            String qualifier,
            boolean createsTables,
            int openMax) {
        TransactionAttribute declared = new AnnotationTransactionAttributeSource(false)
                .getTransactionAttribute(method, AopUtils.getTargetClass(bean));
        String ofDeclared = declared == null ? "" : Objects.requireNonNullElse(declared.getQualifier(), "");
        TransactionManager manager = manager(beans, qualifier.isEmpty() ? ofDeclared : qualifier);
        BeanWrapper properties = new BeanWrapperImpl(manager);
        if (manager instanceof PlatformTransactionManager platform
                && properties.isReadableProperty("dataSource")
                && properties.getPropertyValue("dataSource") instanceof DataSource dataSource) {
            HibernateTenants hibernate = HAS_HIBERNATE && properties.isReadableProperty("entityManagerFactory")
                    ? HibernateTenants.of(
                            properties.getPropertyValue("entityManagerFactory"), Tenants.routingIn(dataSource) != null)
                    : null;
            CallerWarning tenantCleared = new CallerWarning(
                    JobTransactions.class,
                    "job-has-cleared-its-tenant",
                    "the statements still go to the tenant with which the transaction has begun",
                    "if they are meant for the default tenant, make them a piece of their own; otherwise restore the"
                            + " earlier tenant instead of clearing it");
            return new JobTransactions(
                    platform,
                    dataSource,
                    definition(method, declared),
                    hibernate,
                    createsTables,
                    openMax,
                    tenantCleared);
        }
        throw new IllegalArgumentException(manager.getClass().getName() + " has no data source that a guard could"
                + " fence: set transactionManager to a manager of JDBC or JPA, or use @LeaderScheduled");
    }

    private static TransactionManager manager(ListableBeanFactory beans, String qualifier) {
        try {
            if (!qualifier.isEmpty()) {
                return BeanFactoryAnnotationUtils.qualifiedBeanOfType(beans, TransactionManager.class, qualifier);
            }
            TransactionManagementConfigurer chosen =
                    beans.getBeanProvider(TransactionManagementConfigurer.class).getIfUnique();
            return chosen == null
                    ? beans.getBean(TransactionManager.class)
                    : chosen.annotationDrivenTransactionManager();
        } catch (NoSuchBeanDefinitionException notOne) {
            throw new IllegalArgumentException(
                    "an exactly-once job needs "
                            + (qualifier.isEmpty() ? "one transaction manager" : "'" + qualifier + "'")
                            + ", and the application has "
                            + List.of(beans.getBeanNamesForType(TransactionManager.class))
                            + ": set transactionManager to the manager of the job's database",
                    notOne);
        }
    }

    private static TransactionDefinition definition(Method method, @Nullable TransactionAttribute declared) {
        DefaultTransactionDefinition definition =
                new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        definition.setName(ClassUtils.getQualifiedMethodName(method));
        if (declared == null) {
            return definition;
        }
        if (List.of(method.getParameterTypes()).contains(Pieces.class)) {
            throw new IllegalArgumentException("a method with Pieces has no transaction around it: remove"
                    + " @Transactional from the method and its class, and put its writes and its events for"
                    + " transactional listeners in pieces.once");
        }
        if (!JOINING.contains(declared.getPropagationBehavior())) {
            throw new IllegalArgumentException(
                    "the propagation of its @Transactional would leave the job's transaction: use REQUIRED");
        }
        definition.setIsolationLevel(declared.getIsolationLevel());
        definition.setTimeout(declared.getTimeout());
        return definition;
    }

    @Override
    public void inNew(GuardedAction<Connection> work) throws Exception {
        if (TransactionSynchronizationManager.isActualTransactionActive()
                && EarlierEntities.exist()
                && !TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            throw new IllegalStateException("a piece of " + definition.getName() + " begins within a transaction whose"
                    + " entities would be stored apart from the piece: make that transaction read-only, and load what"
                    + " the piece changes within the piece");
        }
        TransactionStatus transaction = manager.getTransaction(definition);
        Object holder = TransactionSynchronizationManager.getResource(dataSource);
        // Check the tenant only while this transaction is the current one, because an inner transaction that suspends
        // it may belong to another tenant.
        Runnable endOfWatch = hibernate == null
                ? () -> {}
                : hibernate.watch(() ->
                        TransactionSynchronizationManager.getResource(dataSource) == holder ? otherTenant() : null);
        try {
            runOrRollBack(transaction, holder, work);
            manager.commit(transaction);
        } finally {
            endOfWatch.run();
        }
    }

    /**
     * Runs the work, and rolls the transaction back if the work fails. Unlike Spring's {@code TransactionTemplate}, it
     * throws the work's exception even if the rollback fails too.
     */
    private void runOrRollBack(TransactionStatus transaction, @Nullable Object bound, GuardedAction<Connection> work)
            throws Exception {
        try {
            if (!(bound instanceof ConnectionHolder holder)) {
                throw new IllegalStateException("the transaction of " + definition.getName() + " does not share its"
                        + " connection: give its JpaTransactionManager the JpaDialect of your JPA provider");
            }
            TENANTS.set(new Tenants(
                    dataSource,
                    hibernate,
                    holder.getConnection(),
                    () -> tenantCleared.log("method=" + definition.getName())));
            work.run(holder.getConnection());
        } catch (Throwable failure) {
            TENANTS.remove();
            try {
                manager.rollback(transaction);
            } catch (RuntimeException lost) {
                failure.addSuppressed(lost);
            }
            throw failure;
        }
        TENANTS.remove();
    }

    @Override
    public JobTenant currentTenant() {
        return Tenants.current(dataSource, hibernate);
    }

    @Override
    public @Nullable String otherTenant() {
        Tenants tenants = TENANTS.get();
        return tenants == null ? null : tenants.other();
    }
}
