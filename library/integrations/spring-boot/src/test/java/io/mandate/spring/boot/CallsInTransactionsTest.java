package io.mandate.spring.boot;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_SUPPORTS;

import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.TermEndedException;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidate;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** Locks and leader-only calls last until the transactions that they have worked in have completed. */
@Tag("integration")
@Timeout(120)
class CallsInTransactionsTest {
    static class Database {
        @Bean
        DataSource dataSource() {
            return newDatabase();
        }

        @Bean
        @Primary
        JdbcTransactionManager transactions(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }
    }

    static class SecondDatabase {
        @Bean
        JdbcTransactionManager second() {
            return new JdbcTransactionManager(newDatabase());
        }
    }

    @EnableTransactionManagement
    static class Transactions {}

    @EnableTransactionManagement(order = 0)
    static class TransactionsFirst {}

    static class Accounts {
        @WithLock(name = "account", key = "#id")
        @Transactional
        public Term withdraw(int id) {
            return CurrentTerm.get();
        }

        @WithLock(name = "account", key = "#id")
        public Term run(int id, Runnable work) {
            work.run();
            return CurrentTerm.get();
        }

        @WithLock(name = "account", key = "#id")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public Term withdrawAlone(int id) {
            return CurrentTerm.get();
        }

        @WithLock(name = "account", key = "#id", timeout = "0s")
        public CompletableFuture<Term> later(int id, CompletableFuture<?> work) {
            Term term = CurrentTerm.get();
            return work.thenApply(done -> term);
        }

        @WithLock(name = "account", key = "#id")
        public Mono<Term> reactive(int id) {
            return Mono.just(CurrentTerm.get());
        }

        @WithLock(name = "account", key = "#id", holdLimit = "10ms", guarded = false)
        public Term briefly(int id) {
            return CurrentTerm.get();
        }

        @LeaderOnly
        public Term lead() {
            return CurrentTerm.get();
        }
    }

    @AutoClose
    private final Instances instances = new Instances();

    private final ApplicationContext context = instances.leader("", Database.class, Transactions.class, Accounts.class);
    private final JdbcTransactionManager manager = context.getBean(JdbcTransactionManager.class);
    private final Accounts accounts = context.getBean(Accounts.class);
    private final List<Term> terms = new ArrayList<>();

    private static DataSource newDatabase() {
        return new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    }

    private static void in(PlatformTransactionManager transactions, int propagation, Runnable work) {
        new TransactionTemplate(transactions, new DefaultTransactionDefinition(propagation))
                .executeWithoutResult(status -> work.run());
    }

    private void inTransaction(Runnable work) {
        in(manager, PROPAGATION_REQUIRED, work);
    }

    private void assertHeld() {
        assertThat(terms).isNotEmpty().noneMatch(term -> term.remaining().isZero());
    }

    private void assertReleased() {
        assertThat(terms).isNotEmpty().allMatch(term -> term.remaining().isZero());
    }

    @Test
    void locksLastUntilTheCommitAndATransactionDoesNotWaitForItself() {
        inTransaction(() -> {
            terms.addAll(List.of(accounts.withdraw(1), accounts.withdraw(2), accounts.withdraw(1)));
            assertThat(terms.get(2)).isSameAs(terms.get(0));
            assertThatThrownBy(CompletableFuture.supplyAsync(() -> accounts.later(1, new CompletableFuture<>()))::join)
                    .hasCauseInstanceOf(LockNotAcquiredException.class);
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    assertHeld();
                }
            });
        });

        assertReleased();
    }

    @Test
    void aLockLastsUntilTheRollbackAlsoIfItsMethodThrows() {
        TransactionStatus transaction = manager.getTransaction(null);
        assertThatThrownBy(() -> accounts.run(1, () -> {
                    terms.add(CurrentTerm.get());
                    throw new IllegalStateException("no money");
                }))
                .hasMessage("no money");
        assertHeld();

        manager.rollback(transaction);

        assertReleased();
    }

    @Test
    void aLockLastsUntilTheEndOfATransactionThatItsMethodHasBegun() {
        List<TransactionStatus> begun = new ArrayList<>();
        terms.add(accounts.run(1, () -> begun.add(manager.getTransaction(null))));
        assertHeld();

        manager.commit(begun.get(0));

        assertReleased();
    }

    @Test
    void aLockOutlastsASavepoint() {
        inTransaction(() -> {
            in(manager, PROPAGATION_NESTED, () -> terms.add(accounts.withdraw(1)));
            assertHeld();
        });
        assertReleased();
    }

    @Test
    void aSuspendedTransactionKeepsNoLockOfWorkOutsideOfIt() {
        inTransaction(() -> {
            in(manager, PROPAGATION_REQUIRES_NEW, () -> {
                terms.add(accounts.withdraw(1));
                assertHeld();
            });
            in(manager, PROPAGATION_NOT_SUPPORTED, () -> terms.add(accounts.run(2, () -> {})));
            terms.add(accounts.withdrawAlone(3));
            assertReleased();
        });
        in(manager, PROPAGATION_SUPPORTS, () -> {
            terms.add(accounts.run(4, () -> {}));
            assertReleased();
        });
    }

    @Test
    void workDoesNotWaitForTheLockOfTheTransactionThatItHasSuspended() {
        inTransaction(() -> {
            terms.add(accounts.withdraw(1));
            in(manager, PROPAGATION_REQUIRES_NEW, () -> terms.add(accounts.withdraw(1)));
            terms.add(accounts.withdrawAlone(1));
            assertHeld();
        });
        assertReleased();
    }

    @Test
    void aTransactionThatIsOrderedBeforeTheLockKeepsItToo() {
        ApplicationContext reordered = instances.start("", Database.class, TransactionsFirst.class, Audited.class);
        reordered.getBean(Audited.class).run(() -> {
            terms.add(CurrentTerm.get());
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    assertHeld();
                }
            });
        });
        assertReleased();
    }

    static class Audited {
        @WithLock(name = "audit")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void run(Runnable work) {
            work.run();
        }
    }

    @Test
    void aManagerWithoutSynchronizationAndOneThatIsNoBeanKeepLocks() {
        manager.setTransactionSynchronization(JdbcTransactionManager.SYNCHRONIZATION_NEVER);
        for (PlatformTransactionManager each : List.of(manager, new JdbcTransactionManager(newDatabase()))) {
            terms.clear();
            in(each, PROPAGATION_REQUIRED, () -> {
                terms.addAll(List.of(accounts.run(1, () -> {}), accounts.run(1, () -> {})));
                assertHeld();
            });
            assertReleased();
        }
    }

    @Test
    void aLockLastsUntilTheTransactionsOfAllManagersHaveCompleted() {
        ApplicationContext two =
                instances.start("", Database.class, SecondDatabase.class, Transactions.class, Accounts.class);

        in(two.getBean("second", PlatformTransactionManager.class), PROPAGATION_REQUIRED, () -> {
            Accounts its = two.getBean(Accounts.class);
            in(two.getBean(JdbcTransactionManager.class), PROPAGATION_REQUIRED, () -> terms.add(its.withdraw(1)));
            terms.add(its.withdrawAlone(2));
            assertHeld();
        });

        assertReleased();
    }

    @Test
    void aCommitThatFailsInAListenerReleasesTheLock() {
        assertThatThrownBy(() -> inTransaction(() -> {
                    terms.add(accounts.withdraw(1));
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void beforeCommit(boolean readOnly) {
                            throw new TransactionTimedOutException("too late");
                        }
                    });
                }))
                .hasMessage("too late");

        assertReleased();
    }

    @Test
    void aListenerCanTakeTheLockAfterTheCommit() {
        inTransaction(() -> {
            terms.add(accounts.withdraw(1));
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    terms.add(accounts.run(1, () -> {}));
                }
            });
        });

        assertThat(terms).hasSize(2);
        assertReleased();
    }

    @Test
    void aLockLastsUntilBothItsFutureAndItsTransactionHaveCompleted() throws Exception {
        CompletableFuture<String> work = new CompletableFuture<>();
        inTransaction(() -> {
            terms.add(accounts.later(1, CompletableFuture.completedFuture("")).join());
            assertThat(accounts.later(1, work)).isNotDone();
            assertThatThrownBy(() -> accounts.later(1, work)).isInstanceOf(LockNotAcquiredException.class);
        });
        assertHeld();

        work.complete("done");

        assertThat(terms.get(0).ended().get()).isEqualTo(TermEnd.RESIGNED);
    }

    @Test
    void reactiveCallsThatATransactionBlocksForDoNotWaitForIt() {
        inTransaction(() -> {
            assertThat(accounts.withdraw(1)).isSameAs(accounts.reactive(1).block());
            assertThat(accounts.reactive(2).repeat(1).collectList().block()).hasSize(2);
        });
    }

    @Test
    void aTransactionKeepsTheLockOfACoroutineThatItBlocksFor() {
        CoroutineCalls calls =
                new CoroutineCalls(instances.start("", SuspendingMethods.class).getBean(SuspendingMethods.class));
        inTransaction(() -> {
            terms.addAll(calls.lockBlocking(7));
            terms.addAll(calls.lockBlocking(7));
            assertHeld();
        });
        assertReleased();
    }

    @Test
    void aTransactionWhoseLockWasLostIsRolledBackButAHoldLimitWithoutAGuardIsNoLoss() {
        JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
        jdbc.execute("CREATE TABLE payout (account INT)");

        assertThatThrownBy(() -> inTransaction(() -> {
                    Instances.supersede(accounts.run(1, () -> jdbc.update("INSERT INTO payout VALUES (1)")));
                }))
                .isInstanceOf(TermEndedException.class)
                .hasMessageContaining("account/1");
        inTransaction(() -> {
            Term first = accounts.briefly(2);
            assertThat(first.ended().join()).isEqualTo(TermEnd.OVERDUE);
            assertThat(accounts.withdraw(2).token()).isGreaterThan(first.token());
            jdbc.update("INSERT INTO payout VALUES (2)");
        });

        assertThat(jdbc.queryForList("SELECT account FROM payout", Integer.class))
                .containsExactly(2);
    }

    @Test
    void aHandOverWaitsForATransactionAndAdmitsItsFurtherCalls() throws Exception {
        inTransaction(() -> {
            terms.add(accounts.lead());
            context.getBean(ApplicationCandidates.class)
                    .in("")
                    .election()
                    .orElseThrow()
                    .resign();
            eventually(
                    "other threads are refused",
                    () -> CompletableFuture.supplyAsync(accounts::lead)
                            .handle((term, refusal) -> refusal != null)
                            .join());
            assertThat(accounts.lead()).isSameAs(terms.get(0));
            assertHeld();
        });

        assertThat(terms.get(0).ended().get()).isEqualTo(TermEnd.RESIGNED);
    }

    @Test
    void aTestCanHandOverWithinItsOwnTransaction() {
        ApplicationCandidate candidate =
                context.getBean(ApplicationCandidates.class).in("");
        inTransaction(() -> {
            Term term = accounts.lead();
            candidate.releaseFromTransactions();
            candidate.election().orElseThrow().resign();
            assertThat(term.ended().join()).isEqualTo(TermEnd.RESIGNED);
        });
    }

    @Test
    void aDeposedLeadersTransactionFailsUnlessItOnlyReads() {
        TransactionTemplate reading = new TransactionTemplate(manager);
        reading.setReadOnly(true);
        reading.executeWithoutResult(status -> Instances.supersede(accounts.withdraw(1)));

        assertThatThrownBy(() -> inTransaction(() -> Instances.supersede(accounts.lead())))
                .isInstanceOf(TermEndedException.class);
    }
}
