package io.mandate.spring.boot.internal.calls;

import java.util.List;
import java.util.stream.Stream;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.aop.support.StaticMethodMatcherPointcutAdvisor;
import org.springframework.core.Ordered;

/** A Spring advisor that lets a method run only within a term, either of a leader or of a lock's holder. */
public abstract class AdmissionAdvisor extends StaticMethodMatcherPointcutAdvisor {
    /**
     * The order of these advisors. They run before Spring's transaction advisor, so that a follower begins no
     * transaction, and a hand-over waits for the commit.
     */
    public static final int ORDER = Ordered.LOWEST_PRECEDENCE - 100;

    private static final long serialVersionUID = 1L;

    /** Whether these advisors are all that a proxy has, so that its bean would have none without Mandate. */
    public static boolean areAllOf(Advised proxy) {
        List<Advisor> advisors = Stream.of(proxy.getAdvisors())
                .filter(advisor -> advisor != ExposeInvocationInterceptor.ADVISOR)
                .toList();
        return !advisors.isEmpty() && advisors.stream().allMatch(AdmissionAdvisor.class::isInstance);
    }
}
