package io.mandate.spring.boot.test;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/**
 * A JUnit extension that, after each test, resumes a leader that the test has paused through {@link TestLeadership}.
 * Spring caches application contexts, so the next test would otherwise start with a paused leader.
 */
final class ResumeAfterEach implements AfterEachCallback {
    @Override
    public void afterEach(ExtensionContext test) {
        SpringExtension.getApplicationContext(test)
                .getBean(TestLeadership.class)
                .resume();
    }
}
