package io.mandate.election.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** No specification says how a JVM names the class of a lambda, or a compiler its body. */
class TaskTest {
    private static List<Task> tasks(String type, String body) {
        return Task.on(List.of(
                new StackTraceElement("shop.Billing", body, null, 1), new StackTraceElement(type, "run", null, 1)));
    }

    @Test
    void namesOfAnUnknownFormAreNoEvidence() {
        assertThat(tasks("shop.Billing$$Lambda/0x1", "lambda$bill$0"))
                .extracting(Task::method)
                .containsExactly("bill");
        assertThat(tasks("shop.Billing$$Lambda/0x1", "closure0"))
                .extracting(Task::method)
                .containsExactly("");
        assertThat(tasks("shop.Billing_Closure", "closure0")).isEmpty();
    }
}
