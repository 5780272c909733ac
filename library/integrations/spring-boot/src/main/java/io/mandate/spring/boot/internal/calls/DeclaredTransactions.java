package io.mandate.spring.boot.internal.calls;

import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/**
 * Reads the {@code @Transactional} attribute of an intercepted method, to find out whether the method joins or suspends
 * its caller's transaction. It is a separate class because spring-tx is an optional dependency.
 */
public final class DeclaredTransactions {
    private DeclaredTransactions() {}

    /** Whether the method is transactional, and its transaction advice runs after the call has been admitted. */
    static boolean isTransactional(MethodInvocation call) {
        return attribute(call).isPresent();
    }

    public static boolean isReadOnly(MethodInvocation call) {
        return attribute(call).filter(TransactionAttribute::isReadOnly).isPresent();
    }

    /**
     * Whether the method certainly does no work in its caller's transactions. This is false if the application has
     * several transaction managers, because the method may then suspend one manager's transaction and still write in
     * another manager's transaction.
     */
    static boolean suspendsCaller(MethodInvocation call, ListableBeanFactory beans) {
        return leavesCaller(call) && beans.getBeanNamesForType(TransactionManager.class).length == 1;
    }

    /** Whether the method suspends the transaction of its own manager. */
    public static boolean leavesCaller(MethodInvocation call) {
        return attribute(call)
                .map(TransactionAttribute::getPropagationBehavior)
                .filter(propagation -> propagation == TransactionDefinition.PROPAGATION_REQUIRES_NEW
                        || propagation == TransactionDefinition.PROPAGATION_NOT_SUPPORTED)
                .isPresent();
    }

    /**
     * Returns the method's transaction attribute, if it applies after the admission. This inspects the proxy's
     * advisors, because an application may have ordered its transaction advisor before the admission advisor.
     */
    private static Optional<TransactionAttribute> attribute(MethodInvocation call) {
        if (!(call instanceof ProxyMethodInvocation proxied && proxied.getProxy() instanceof Advised proxy)) {
            return Optional.empty();
        }
        Class<?> type = AopUtils.getTargetClass(proxy);
        return Stream.of(proxy.getAdvisors())
                .dropWhile(advisor -> !(advisor instanceof AdmissionAdvisor))
                .map(Advisor::getAdvice)
                .flatMap(advice -> advice instanceof TransactionInterceptor transactions
                        ? Stream.ofNullable(transactions.getTransactionAttributeSource())
                        : Stream.empty())
                .map(source -> source.getTransactionAttribute(call.getMethod(), type))
                .filter(Objects::nonNull)
                .findFirst();
    }
}
