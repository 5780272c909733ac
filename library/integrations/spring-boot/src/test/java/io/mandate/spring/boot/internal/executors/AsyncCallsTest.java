package io.mandate.spring.boot.internal.executors;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

@ExtendWith(OutputCaptureExtension.class)
class AsyncCallsTest {
    static final class WithoutField {}

    static final class WithOtherField {
        int taskDecorator;
    }

    @Test
    void theExecutorsOfSpringHaveTheField(CapturedOutput log) {
        AsyncCalls.decorate(new ThreadPoolTaskExecutor());
        AsyncCalls.decorate(new SimpleAsyncTaskExecutor());

        assertThat(log).doesNotContain("executor-not-followed");
    }

    @Test
    void anExecutorOfAnotherVersionIsLeftAloneWithOneWarning(CapturedOutput log) {
        AsyncCalls.decorate(new WithoutField());
        AsyncCalls.decorate(new WithoutField());
        AsyncCalls.decorate(new WithOtherField());

        assertThat(log)
                .containsOnlyOnce("executor-not-followed type=" + WithoutField.class.getName())
                .containsOnlyOnce("executor-not-followed type=" + WithOtherField.class.getName());
    }
}
