package io.mandate.spring.boot.internal;

import io.mandate.election.guard.GuardedAction;
import io.mandate.election.job.GuardedRuns;
import io.mandate.election.job.Pieces;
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
record JobTransactions(PlatformTransactionManager manager, DataSource dataSource, TransactionDefinition definition)
        implements GuardedRuns.Transactions {
    private static final List<Integer> JOINING = List.of(
            TransactionDefinition.PROPAGATION_REQUIRED,
            TransactionDefinition.PROPAGATION_SUPPORTS,
            TransactionDefinition.PROPAGATION_MANDATORY);

    /**
     * @param qualifier names the manager; empty for that of {@code @Transactional}
     * @throws IllegalArgumentException if a guard could not protect these transactions
     */
    static JobTransactions of(ListableBeanFactory beans, Object bean, Method method, String qualifier) {
        TransactionAttribute declared = new AnnotationTransactionAttributeSource(false)
                .getTransactionAttribute(method, AopUtils.getTargetClass(bean));
        String ofDeclared = declared == null ? "" : Objects.requireNonNullElse(declared.getQualifier(), "");
        TransactionManager manager = manager(beans, qualifier.isEmpty() ? ofDeclared : qualifier);
        BeanWrapper properties = new BeanWrapperImpl(manager);
        if (manager instanceof PlatformTransactionManager platform
                && properties.isReadableProperty("dataSource")
                && properties.getPropertyValue("dataSource") instanceof DataSource dataSource) {
            return new JobTransactions(platform, dataSource, definition(method, declared));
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
                    "a guarded job needs " + (qualifier.isEmpty() ? "one transaction manager" : "'" + qualifier + "'")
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
            throw new IllegalArgumentException(
                    "each piece has a transaction of its own: remove @Transactional from the method and its class");
        }
        if (!JOINING.contains(declared.getPropagationBehavior())) {
            throw new IllegalArgumentException(
                    "the propagation of its @Transactional would leave the job's transaction: use REQUIRED");
        }
        definition.setIsolationLevel(declared.getIsolationLevel());
        definition.setTimeout(declared.getTimeout());
        return definition;
    }

    /** Unlike a template, this keeps the work's exception if the rollback fails too. */
    @Override
    public void inNew(GuardedAction<Connection> work) throws Exception {
        TransactionStatus transaction = manager.getTransaction(definition);
        try {
            if (!(TransactionSynchronizationManager.getResource(dataSource) instanceof ConnectionHolder holder)) {
                throw new IllegalStateException("the transaction of " + definition.getName() + " does not share its"
                        + " connection: give its JpaTransactionManager the JpaDialect of your JPA provider");
            }
            work.run(holder.getConnection());
        } catch (Throwable failure) {
            try {
                manager.rollback(transaction);
            } catch (RuntimeException lost) {
                failure.addSuppressed(lost);
            }
            throw failure;
        }
        manager.commit(transaction);
    }
}
