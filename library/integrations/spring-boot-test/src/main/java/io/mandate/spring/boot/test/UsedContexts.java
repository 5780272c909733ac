package io.mandate.spring.boot.test;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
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

    /** Ends this thread's last test. A runner may leave out {@link #afterTestMethod}, but has one test on a thread. */
    private static final ThreadLocal<Runnable> LAST_TEST = ThreadLocal.withInitial(() -> () -> {});

    @Override
    public int getOrder() {
        return ORDER;
    }

    @Override
    public void beforeTestClass(TestContext test) {
        LAST_TEST.get().run();
        takeOver(test);
    }

    @Override
    public void beforeTestMethod(TestContext test) {
        LAST_TEST.get().run();
        bean(test, CachedContext.class).ifPresent(context -> {
            AtomicReference<@Nullable CachedContext> used = new AtomicReference<>(context);
            Runnable end = () -> Optional.ofNullable(used.getAndSet(null)).ifPresent(same -> same.testsChanged(-1));
            test.setAttribute(UNDER_WAY, end);
            LAST_TEST.set(end);
            context.testsChanged(1);
        });
        takeOver(test);
    }

    private static void takeOver(TestContext test) {
        bean(test, TestLeadership.class)
                .ifPresentOrElse(
                        TestLeadership::takeOver,
                        () -> bean(test, CachedContext.class).ifPresent(CachedContext::use));
    }

    @Override
    public void afterTestMethod(TestContext test) {
        if (test.removeAttribute(UNDER_WAY) instanceof Runnable end) {
            end.run();
        }
    }

    /**
     * Returns a bean of the test if its context is already loaded. It does not load the context, because the test may
     * have to start its database first.
     */
    private static <T> Optional<T> bean(TestContext test, Class<T> type) {
        return test.hasApplicationContext()
                ? Optional.ofNullable(
                        test.getApplicationContext().getBeanProvider(type).getIfUnique())
                : Optional.empty();
    }
}
