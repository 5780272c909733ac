package io.mandate.spring.boot.internal.calls;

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
}
