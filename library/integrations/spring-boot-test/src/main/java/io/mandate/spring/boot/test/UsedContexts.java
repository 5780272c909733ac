package io.mandate.spring.boot.test;

import java.util.Optional;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.support.AbstractTestExecutionListener;

/**
 * A test execution listener that tells a context's {@link CachedContext} when a test starts and ends, so that the
 * context under test takes over the elections from idle cached contexts. It is registered in {@code spring.factories}.
 */
final class UsedContexts extends AbstractTestExecutionListener {
    /** Runs this listener after a dirty context is closed, and before SQL scripts and the test's transaction. */
    private static final int ORDER = 3_500;

    private static final String UNDER_WAY = UsedContexts.class.getName();

    @Override
    public int getOrder() {
        return ORDER;
    }

    @Override
    public void beforeTestClass(TestContext test) {
        leadership(test).ifPresent(TestLeadership::takeOver);
    }

    @Override
    public void beforeTestMethod(TestContext test) {
        leadership(test).ifPresent(leadership -> {
            test.setAttribute(UNDER_WAY, leadership.context());
            leadership.context().testsChanged(1);
            leadership.takeOver();
        });
    }

    @Override
    public void afterTestMethod(TestContext test) {
        if (test.removeAttribute(UNDER_WAY) instanceof CachedContext context) {
            context.testsChanged(-1);
        }
    }

    /**
     * Returns the test's {@link TestLeadership} if its context is already loaded. It does not load the context, because
     * the test may have to start its database first.
     */
    private static Optional<TestLeadership> leadership(TestContext test) {
        return test.hasApplicationContext()
                ? Optional.ofNullable(test.getApplicationContext()
                        .getBeanProvider(TestLeadership.class)
                        .getIfUnique())
                : Optional.empty();
    }
}
