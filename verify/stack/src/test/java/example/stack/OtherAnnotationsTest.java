package example.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.job.Pieces;
import io.mandate.spring.boot.GuardedJob;
import io.mandate.spring.boot.LeaderOnly;
import io.mandate.spring.boot.NotLeaderException;
import io.mandate.spring.boot.autoconfigure.MandateAutoConfiguration;
import java.time.Instant;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.web.bind.annotation.PostMapping;

/** Mandate's annotations beside those of Spring's retries and controllers. */
@Tag("integration")
class OtherAnnotationsTest {
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DataSourceAutoConfiguration.class,
                    DataSourceTransactionManagerAutoConfiguration.class,
                    MandateAutoConfiguration.class))
            .withPropertyValues(
                    "spring.application.name=shop",
                    "spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");

    static class Whole {
        @GuardedJob(name = "bill", cron = "@daily")
        @Retryable
        void bill(Instant slot) {}
    }

    static class InPieces {
        @GuardedJob(name = "bill", cron = "@daily")
        @Retryable
        void bill(Instant slot, Pieces pieces) {}
    }

    static class Orders {
        @LeaderOnly
        void ship() {}

        @LeaderOnly
        @PostMapping("/ship")
        void shipOnRequest() {}
    }

    @Test
    void aFollowerSkipsACallButAnswersNoRequest() {
        ApplicationContextRunner instance = application.withBean(Orders.class);
        instance.withPropertyValues("mandate.candidate=first").run(leader -> {
            leader.getBean(Orders.class).shipOnRequest();
            instance.withPropertyValues("mandate.candidate=second").run(follower -> {
                follower.getBean(Orders.class).ship();
                assertThatThrownBy(follower.getBean(Orders.class)::shipOnRequest)
                        .isInstanceOf(NotLeaderException.class);
            });
        });
    }

    @Test
    void onlyAJobInPiecesMayHaveARetry() {
        application
                .withBean(Whole.class)
                .run(context ->
                        assertThat(context).getFailure().hasMessageContainingAll("Whole.bill", "remove @Retryable"));
        application.withBean(InPieces.class).run(context -> assertThat(context).hasNotFailed());
    }
}
