package io.mandate.spring.boot.test;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Run;
import io.mandate.election.Term;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.spring.boot.CurrentTerm;
import io.mandate.spring.boot.LeaderOnly;
import io.mandate.spring.boot.LeaderScheduled;
import io.mandate.spring.boot.WithLock;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestClassOrder;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;

/** Two contexts that Spring keeps in its cache write to one database, in turn. */
@Tag("integration")
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
class CachedContextsTest {
    @Configuration(proxyBeanMethods = false)
    static class Billing {
        private final JdbcGuard invoices = guard("invoices");
        private final JdbcGuard stock = guard("stock");
        private final List<Term> runs = new CopyOnWriteArrayList<>();

        private static JdbcGuard guard(String resource) {
            JdbcDataSource database = new JdbcDataSource();
            database.setURL("jdbc:h2:mem:cached-contexts;DB_CLOSE_DELAY=-1");
            JdbcGuard guard = JdbcGuard.on(database).resource(resource).build();
            guard.createTables();
            return guard;
        }

        @LeaderScheduled(fixedRate = "100ms")
        public void job(Run run) {
            invoices.once(run.term(), run.operationId(), connection -> "");
            runs.add(run.term());
        }

        public int runs() {
            return runs.size();
        }

        @LeaderOnly
        public String bill() {
            return invoices.once(CurrentTerm.get(), "bill", connection -> "billed");
        }

        @WithLock(name = "stock")
        public String count() {
            return stock.once(CurrentTerm.get(), "count", connection -> "counted");
        }
    }

    @AutoConfigureMandate
    abstract static class Writes {
        @Test
        void noGuardRefusesTheContext(@Autowired TestLeadership leadership, @Autowired Billing billing) {
            Term term = leadership.awaitLeading();
            int before = billing.runs();
            eventually("the job writes", () -> billing.runs() > before + 2);

            assertThat(billing.bill()).isEqualTo("billed");
            assertThat(billing.count()).isEqualTo("counted");
            assertThat(leadership.awaitLeading()).isSameAs(term);
        }
    }

    @Nested
    @Order(1)
    @SpringBootTest(classes = Billing.class, properties = "spring.application.name=cached")
    class First extends Writes {}

    @Nested
    @Order(2)
    @SpringBootTest(
            classes = Billing.class,
            properties = {"spring.application.name=cached", "other=context"})
    class Second extends Writes {}

    @Nested
    @Order(3)
    @SpringBootTest(classes = Billing.class, properties = "spring.application.name=cached")
    class FirstAgain extends Writes {}
}
