package io.mandate.spring.boot.internal.shedlock;

import io.mandate.election.Term;
import io.mandate.election.internal.shared.CallerWarning;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.retry.LogText;
import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.spring.boot.internal.annotations.GuardUse;
import io.mandate.spring.boot.internal.calls.GuardStep;
import io.mandate.spring.boot.internal.jdbc.GuardReports;
import io.mandate.spring.boot.internal.jdbc.GuardReports.Form;
import io.mandate.spring.boot.internal.jdbc.SessionGuards;
import io.mandate.spring.boot.internal.properties.JobSettings;
import java.lang.annotation.Annotation;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import net.javacrumbs.shedlock.core.LockProvider;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.Advisor;
import org.springframework.aop.ClassFilter;
import org.springframework.aop.Pointcut;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.ComposablePointcut;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.interceptor.BeanFactoryTransactionAttributeSourceAdvisor;
import org.springframework.util.ClassUtils;

/**
 * Runs each {@code @SchedulerLock} method under a {@link SessionGuard}, with the term of the lock that ShedLock has
 * just taken. Thread-safe.
 *
 * <p>The advisors of ShedLock and of {@code @Transactional} have the same order by default. If the transaction were the
 * outer advice, it would borrow its connection before there is a term, and commit after the lock's release. So this
 * post-processor arranges each proxy as lock, guard, transaction.
 */
public final class GuardedSchedulerLocks implements BeanPostProcessor, SmartInitializingSingleton {

    private static final Logger LOG = LoggerFactory.getLogger(GuardedSchedulerLocks.class);

    private static final String SHEDLOCKS_PROVIDERS = "net.javacrumbs.shedlock.provider.";

    private static final CallerWarning OTHER_PROVIDER = otherProvider();

    private final ConfigurableListableBeanFactory beans;
    private final boolean isOn;
    private final Set<String> lockedBeans = ConcurrentHashMap.newKeySet();

    /** @param isOn whether the properties ask for the guard */
    public GuardedSchedulerLocks(ConfigurableListableBeanFactory beans, boolean isOn) {
        this.beans = beans;
        this.isOn = isOn;
    }

    private static CallerWarning otherProvider() {
        return new CallerWarning(
                GuardedSchedulerLocks.class,
                "scheduler-lock-not-guarded",
                "its lock has no fencing token, so a replaced holder can commit",
                "add mandate-shedlock, and remove your LockProvider bean or use MigratingLockProvider");
    }

    /** The guard's advice. Its type identifies the guard among a proxy's advisors. */
    private record Guarding(BeanFactory beans) implements MethodInterceptor {
        @Override
        public @Nullable Object invoke(MethodInvocation call) throws Throwable {
            Optional<Term> term = ProviderLocks.termOfLock();
            String method = ClassUtils.getQualifiedMethodName(call.getMethod());
            if (!SessionGuard.isActive() && term.isEmpty()) {
                OTHER_PROVIDER.log("method=" + method);
            }
            GuardReports.Report report = beans.getBean(GuardReports.class)
                    .ofSchedulerLock(method, term.isEmpty() ? Form.NONE : Form.SESSION);
            return term.isEmpty() ? call.proceed() : proceedIn(term.get(), report, call);
        }

        private @Nullable Object proceedIn(Term term, GuardReports.Report report, MethodInvocation call)
                throws Throwable {
            try (GuardReports.Uses uses =
                            report.begin(beans.getBean(SessionGuards.class).guard());
                    var _ = GuardStep.withinLock(uses.guard(), term)) {
                return call.proceed();
            } catch (Exception failure) {
                // Log that the lock had expired. If the next holder has ended the session, the failure itself looks
                // like any lost connection.
                if (term.remaining().isZero()) {
                    LOG.warn(
                            "scheduler-lock-run-failed-late election={} token={}",
                            LogText.word(term.election()),
                            term.token());
                }
                throw failure;
            }
        }
    }

    /**
     * Returns the guard's advisor. It must be a bean, so that Spring proxies the annotated beans in each of ShedLock's
     * interception modes. It matches no method unless the guard is on.
     */
    public static Advisor advisor(ConfigurableListableBeanFactory beans, boolean isOn) {
        Class<? extends Annotation> lock = ClassUtils.resolveClassName(
                        ProviderLocks.SCHEDULER_LOCK, beans.getBeanClassLoader())
                .asSubclass(Annotation.class);
        Pointcut locked = new AnnotationMatchingPointcut(null, lock, true);
        return new DefaultPointcutAdvisor(
                isOn ? locked : new ComposablePointcut((ClassFilter) type -> false), new Guarding(beans));
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof Advised proxy && indexOf(proxy, GuardedSchedulerLocks::isGuard) >= 0) {
            lockedBeans.add(name);
            int transaction = indexOf(proxy, BeanFactoryTransactionAttributeSourceAdvisor.class::isInstance);
            int lock = indexOf(proxy, ProviderLocks::isOfShedLock);
            if (transaction >= 0 && lock > transaction) {
                move(proxy, lock, transaction);
            }
            int guard = indexOf(proxy, GuardedSchedulerLocks::isGuard);
            lock = indexOf(proxy, ProviderLocks::isOfShedLock);
            if (lock >= 0) {
                move(proxy, guard, guard < lock ? lock : lock + 1);
            } else if (transaction >= 0 && guard > transaction) {
                move(proxy, guard, transaction);
            }
        }
        return bean;
    }

    /** Returns the names of the beans that have a guarded method. */
    public Set<String> beans() {
        return lockedBeans;
    }

    private static boolean isGuard(Advisor advisor) {
        return advisor instanceof DefaultPointcutAdvisor && advisor.getAdvice() instanceof Guarding;
    }

    private static int indexOf(Advised proxy, Predicate<Advisor> wanted) {
        List<Advisor> advisors = List.of(proxy.getAdvisors());
        return IntStream.range(0, advisors.size())
                .filter(index -> wanted.test(advisors.get(index)))
                .findFirst()
                .orElse(-1);
    }

    private static void move(Advised proxy, int from, int to) {
        Advisor moved = proxy.getAdvisors()[from];
        proxy.removeAdvisor(from);
        proxy.addAdvisor(to, moved);
    }

    @Override
    public void afterSingletonsInstantiated() {
        try {
            if (!lockedBeans.isEmpty() || (isOn && GuardUse.hasShedLock(beans))) {
                beans.getBean(SessionGuards.class).check();
                beans.getBean(SessionGuards.class).checkAfterStartup();
            }
            if (isOn) {
                warnOfOtherProviders();
            }
        } catch (IllegalArgumentException refused) {
            throw new MandateConfigurationException(refused, "Correct that, or set " + JobSettings.GUARDED + "=false.");
        }
    }

    /**
     * Warns at startup of lock providers that cannot be guarded, because a nightly job would warn only at night. A
     * provider that is not ShedLock's own may wrap Mandate's provider, so it is checked only when a job runs.
     */
    private void warnOfOtherProviders() {
        CallerWarning ofThisApplication = otherProvider();
        beans.getBeanProvider(LockProvider.class).stream()
                .map(provider -> provider.getClass().getName())
                .filter(type -> type.startsWith(SHEDLOCKS_PROVIDERS))
                .forEach(type -> ofThisApplication.log("provider=" + type));
    }
}
