package io.mandate.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.LockHandle;
import io.mandate.election.TermEndedException;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.spring.boot.jdbc.TransactionalGuard;
import io.mandate.spring.boot.jdbc.TransactionalGuards;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

@Tag("integration")
class TransactionalGuardTest {
    @EnableTransactionManagement
    static class Database {
        @Bean
        DataSource dataSource() {
            return new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        }

        @Bean
        PlatformTransactionManager transactions(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }

        @Transactional
        public void inTransaction(Runnable work) {
            work.run();
        }
    }

    @AutoClose
    private final Instances instances = new Instances();

    private final ApplicationContext context = instances.start("", Database.class);
    private final Database database = context.getBean(Database.class);
    private final JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
    private final TransactionalGuard guard =
            context.getBean(TransactionalGuards.class).of("invoices");
    private final LockHandle lock = context.getBean(Elections.class)
            .named("billing")
            .lock()
            .acquireAsync()
            .join();

    @BeforeEach
    void createTable() {
        jdbc.execute("CREATE TABLE invoice (name VARCHAR)");
    }

    @AfterEach
    void unlock() {
        lock.close();
    }

    private String insert(String name) {
        jdbc.update("INSERT INTO invoice VALUES (?)", name);
        return name;
    }

    private List<String> invoices() {
        return jdbc.queryForList("SELECT name FROM invoice", String.class);
    }

    @Test
    void aCallWithoutATransactionOfTheDataSourceIsToldWhy() {
        TransactionTemplate other = new TransactionTemplate(
                new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID())));
        other.setName("Reports.write");
        TransactionTemplate supports = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
        supports.setName("Invoices.list");
        supports.setPropagationBehavior(TransactionDefinition.PROPAGATION_SUPPORTS);

        assertThatThrownBy(() -> guard.fence(lock.term())).hasMessageContainingAll("@Transactional", "its own bean");
        assertThatThrownBy(() -> other.executeWithoutResult(status -> guard.fence(lock.term())))
                .hasMessageContainingAll("Reports.write", "name its manager");
        assertThatThrownBy(() -> supports.executeWithoutResult(status -> guard.fence(lock.term())))
                .hasMessageContainingAll("Invoices.list", "REQUIRED");
    }

    @Test
    void anOperationIsRecordedWithTheCallersCommitAndNotWithout() {
        TransactionTemplate template = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
        template.executeWithoutResult(transaction -> {
            guard.once(lock.term(), "november", () -> insert("undone"));
            transaction.setRollbackOnly();
        });
        database.inTransaction(() -> guard.once(lock.term(), "november", () -> insert("first")));

        String repeated = template.execute(transaction -> guard.once(lock.term(), "november", () -> insert("second")));

        assertThat(invoices()).containsExactly("first").contains(repeated);
    }

    @Test
    void anOperationWithinAnotherIsRecordedToo() {
        TransactionalGuard same = context.getBean(TransactionalGuards.class).of("invoices");
        database.inTransaction(() -> guard.runOnce(lock.term(), "batch", () -> {
            guard.once(lock.term(), "item 1", () -> insert("first"));
            same.once(lock.term(), "item 2", () -> insert("second"));
        }));

        for (String id : List.of("batch", "item 1", "item 2")) {
            database.inTransaction(() -> guard.once(lock.term(), id, () -> insert("again")));
        }

        assertThat(invoices()).containsExactly("first", "second");
    }

    @Test
    void aStaleLeaderThatCatchesTheRefusalWritesNothing() {
        database.inTransaction(() -> guard.fence(lock.term()));
        jdbc.update("UPDATE mandate_fence SET token = token + 1");

        assertThatThrownBy(() -> database.inTransaction(() -> {
                    assertThatThrownBy(() -> guard.fence(lock.term())).isInstanceOf(StaleTokenException.class);
                    insert("stale");
                }))
                .isInstanceOf(UnexpectedRollbackException.class);

        assertThat(invoices()).isEmpty();
    }

    @Test
    void aTermThatEndsBeforeTheCommitWritesNothing() {
        assertThatThrownBy(() -> database.inTransaction(() -> {
                    guard.fence(lock.term());
                    insert("late");
                    lock.close();
                }))
                .isInstanceOf(TermEndedException.class);

        assertThat(invoices()).isEmpty();
    }

    /** As a database does to the victim of a deadlock: Spring learns nothing of it if the error is caught. */
    private void loseTheTransaction() {
        jdbc.execute("ROLLBACK");
    }

    private void nested(Runnable work) {
        TransactionTemplate template = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
        template.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
        template.executeWithoutResult(transaction -> work.run());
    }

    private void failNested(Runnable work) {
        assertThatThrownBy(() -> nested(() -> {
                    work.run();
                    throw new IllegalStateException("no paper");
                }))
                .hasMessage("no paper");
    }

    @Test
    void whatFollowsARollbackByTheDatabaseIsNotCommitted() {
        assertThatThrownBy(() -> database.inTransaction(() -> {
                    guard.once(lock.term(), "november", () -> insert("lost"));
                    failNested(() -> insert("undone"));
                    loseTheTransaction();
                    guard.once(lock.term(), "december", () -> insert("half"));
                }))
                .isInstanceOf(OutcomeUnknownException.class);

        assertThat(invoices()).isEmpty();
    }

    @Test
    void aFenceThatANestedTransactionUndidIsComparedAgainBeforeTheCommit() {
        assertThatThrownBy(() -> database.inTransaction(() -> {
                    failNested(() -> guard.fence(lock.term()));
                    CompletableFuture.runAsync(() -> jdbc.update(
                                    "INSERT INTO mandate_fence VALUES ('invoices', ?, ?, 1)",
                                    lock.term().election(),
                                    lock.term().token() + 1))
                            .join();
                    insert("stale");
                }))
                .isInstanceOf(StaleTokenException.class);

        assertThat(invoices()).isEmpty();
    }

    @Test
    void nestedTransactionsFailAloneAndTheOthersAreCommitted() {
        TransactionalGuard same = context.getBean(TransactionalGuards.class).of("invoices");
        database.inTransaction(() -> {
            failNested(() -> guard.once(lock.term(), "october", () -> insert("undone")));
            nested(() -> guard.once(lock.term(), "november", () -> insert("first")));
            failNested(() -> same.once(lock.term(), "december", () -> insert("undone")));
            same.once(lock.term(), "december", () -> insert("second"));
            guard.fence(lock.term());
        });

        assertThat(invoices()).containsExactly("first", "second");
    }

    @Test
    void aListenerCanUseTheGuardBeforeTheCommit() {
        database.inTransaction(() -> {
            guard.fence(lock.term());
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean readOnly) {
                    guard.once(lock.term(), "november", () -> insert("last"));
                }
            });
        });

        assertThat(invoices()).containsExactly("last");
    }

    static class Pool {
        @Bean
        DataSource dataSource() {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID());
            pool.setMaximumPoolSize(1);
            return pool;
        }

        @Bean
        PlatformTransactionManager transactions(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }
    }

    @EnableTransactionManagement
    static class Orders {
        private final TransactionalGuards guards;

        Orders(TransactionalGuards guards) {
            this.guards = guards;
        }

        @WithLock(name = "order", key = "#id")
        @Transactional
        public void ship(int id) {
            guards.of("order-" + id).fence(CurrentTerm.get());
        }
    }

    @Test
    void aGuardForEachKeyNeedsNoSecondConnectionAndItsFenceWillExpire() {
        ApplicationContext small = instances.start("", Pool.class, Orders.class);
        Orders orders = small.getBean(Orders.class);

        orders.ship(1);
        new TransactionTemplate(small.getBean(PlatformTransactionManager.class)).executeWithoutResult(outer -> {
            orders.ship(2);
            orders.ship(2);
        });

        assertThat(new JdbcTemplate(small.getBean(DataSource.class))
                        .queryForList("SELECT election FROM mandate_fence WHERE resource LIKE ' due %'", String.class))
                .containsExactlyInAnyOrder("order-1", "order-2", "with-lock/order/1", "with-lock/order/2");
    }

    @Test
    void aGuardOutsideOfATransactionIsRefused() {
        assertThatThrownBy(() -> guard.fence(lock.term())).hasMessageContaining("@Transactional");
    }
}
