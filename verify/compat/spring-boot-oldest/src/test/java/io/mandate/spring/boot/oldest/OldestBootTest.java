package io.mandate.spring.boot.oldest;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Term;
import io.mandate.spring.boot.CurrentTerm;
import io.mandate.spring.boot.GuardedJob;
import io.mandate.spring.boot.LeaderScheduled;
import io.mandate.spring.boot.WithLock;
import io.mandate.spring.boot.jdbc.TransactionalGuards;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** A guarded job, a lock and the endpoint work on the oldest Spring Boot that the manual names. */
@Tag("slow")
@Timeout(120)
class OldestBootTest {
    private static final String PAUSE = "steer('pause', 'shop', 'bill')";

    static class Billing {
        private final TransactionalGuards guards;
        private final AtomicInteger runs = new AtomicInteger();

        Billing(TransactionalGuards guards) {
            this.guards = guards;
        }

        @LeaderScheduled(fixedRate = "1s", name = "bill")
        @Transactional
        public void bill(Term term, Instant slot) {
            guards.of("invoices").runOnce(term, slot.toString(), runs::incrementAndGet);
        }

        @WithLock(name = "account")
        public Term withdraw() {
            return CurrentTerm.get();
        }

        public int runs() {
            return runs.get();
        }
    }

    @EnableAutoConfiguration
    @Import(Billing.class)
    static class Application {}

    private static ConfigurableApplicationContext start(String... properties) {
        ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.application.name=shop",
                        "spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1",
                        "management.endpoints.web.exposure.include=mandate")
                .properties(properties)
                .run();
        eventually("the job has run", () -> context.getBean(Billing.class).runs() > 0);
        return context;
    }

    /** The compiler would warn of the endpoint's annotation, which names a type of Spring Boot 3.4. */
    private static String call(ConfigurableApplicationContext context, String operation) {
        return String.valueOf(
                new SpelExpressionParser().parseExpression(operation).getValue(context.getBean("mandateEndpoint")));
    }

    @Test
    void aLockLastsUntilTheCommitAndTheEndpointOnlyReads() {
        assertThat(SpringBootVersion.getVersion()).startsWith("3.0.");
        try (ConfigurableApplicationContext context = start()) {
            Term lock = context.getBean(TransactionTemplate.class).execute(transaction -> {
                Term held = context.getBean(Billing.class).withdraw();
                assertThat(held.remaining()).isPositive();
                return held;
            });
            assertThat(lock.remaining()).isZero();

            assertThat(call(context, "elections()")).contains("bill");
            assertThatThrownBy(() -> call(context, PAUSE))
                    .isInstanceOf(InvalidEndpointRequestException.class)
                    .hasMessageContaining("access=unrestricted");
            assertThatThrownBy(() -> call(context, "resign('shop')"))
                    .isInstanceOf(InvalidEndpointRequestException.class);
        }
    }

    record Guarded(JdbcTemplate jdbc) {
        @GuardedJob(fixedDelay = "1d", initialDelay = "0s")
        void report() {
            jdbc.update("SET @reported = TRUE");
        }
    }

    @Test
    void aGuardedJobRecordsItsRun() {
        try (ConfigurableApplicationContext context = start("spring.main.sources=" + Guarded.class.getName())) {
            String recorded = "SELECT 1 FROM mandate_operation WHERE resource LIKE 'job/%.report'";
            eventually(
                    "the run is recorded",
                    () -> context.getBean(JdbcTemplate.class)
                                    .queryForList(recorded)
                                    .size()
                            == 1);
        }
    }

    @Test
    void thePropertyGuardsAJobAsItIs() {
        try (ConfigurableApplicationContext context = start("mandate.jobs.guarded=true")) {
            String fences = "SELECT resource FROM mandate_fence";

            assertThat(context.getBean(JdbcTemplate.class).queryForList(fences, String.class))
                    .contains("sessions/shop");
        }
    }

    @Test
    void aDurationThatThisVersionCannotReadIsNamed() {
        assertThatThrownBy(() -> start("mandate.ttl=1m30s")).rootCause().hasMessageContaining("1m30s");
    }

    @Test
    void likeRelease004TheEndpointAllowsActions() {
        try (ConfigurableApplicationContext context = start("mandate.behave-like=0.0.4")) {
            assertThat(call(context, PAUSE)).contains("paused=true");
        }
    }

    @Test
    void thePropertyOfLaterVersionsAllowsActions() {
        try (ConfigurableApplicationContext context = start("management.endpoint.mandate.access=unrestricted")) {
            assertThat(call(context, PAUSE)).contains("paused=true");
        }
    }
}
