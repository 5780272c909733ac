package io.mandate.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.TermEndedException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.ApplicationContext;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.reactive.TransactionalOperator;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** As {@link CallsInTransactionsTest}, for transactions in a Reactor context. */
@Tag("integration")
@Timeout(120)
class CallsInReactiveTransactionsTest {
    private static final Mono<Term> TERM = Mono.deferContextual(context -> Mono.just(context.get(Term.class)));

    /** Has no resource; its commit is whatever a test says. */
    static class Manager extends AbstractReactiveTransactionManager {
        private static final long serialVersionUID = 1L;

        transient volatile Mono<Void> commit = Mono.empty();

        @Override
        protected Object doGetTransaction(TransactionSynchronizationManager context) {
            return context.isActualTransactionActive();
        }

        @Override
        protected boolean isExistingTransaction(Object transaction) {
            return (Boolean) transaction;
        }

        @Override
        protected Mono<Void> doBegin(
                TransactionSynchronizationManager context, Object transaction, TransactionDefinition definition) {
            return Mono.empty();
        }

        @Override
        protected Mono<Object> doSuspend(TransactionSynchronizationManager context, Object transaction) {
            return Mono.just(transaction);
        }

        @Override
        protected Mono<Void> doResume(
                TransactionSynchronizationManager context, @Nullable Object transaction, Object suspended) {
            return Mono.empty();
        }

        @Override
        protected Mono<Void> doCommit(TransactionSynchronizationManager context, GenericReactiveTransaction status) {
            return commit;
        }

        @Override
        protected Mono<Void> doRollback(TransactionSynchronizationManager context, GenericReactiveTransaction status) {
            return Mono.empty();
        }
    }

    @EnableTransactionManagement
    static class Accounts {
        @WithLock(name = "account", key = "#id")
        @Transactional
        public Mono<Term> withdraw(int id, Mono<?> work) {
            return work.then(TERM);
        }

        @WithLock(name = "account", key = "#id")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public Mono<Term> withdrawAlone(int id) {
            return TERM;
        }

        @WithLock(name = "account", key = "#id", timeout = "0s")
        public void tryToLock(int id) {}
    }

    @AutoClose
    private final Instances instances = new Instances();

    private final ApplicationContext context =
            instances.start("", Manager.class, Accounts.class, SuspendingMethods.class);
    private final Manager manager = context.getBean(Manager.class);
    private final Accounts accounts = context.getBean(Accounts.class);
    private final TransactionalOperator transaction = TransactionalOperator.create(manager);
    private final List<Term> terms = new CopyOnWriteArrayList<>();

    private Mono<Term> withdraw(int id) {
        return accounts.withdraw(id, Mono.empty()).doOnNext(terms::add);
    }

    private void assertHeld() {
        assertThat(terms).isNotEmpty().noneMatch(term -> term.remaining().isZero());
    }

    private void assertReleased() {
        assertThat(terms).isNotEmpty().allMatch(term -> term.remaining().isZero());
    }

    @Test
    void locksLastUntilTheCommit() {
        manager.commit = Mono.fromRunnable(this::assertHeld);

        withdraw(1)
                .then(withdraw(2))
                .then(withdraw(1))
                .as(transaction::transactional)
                .block();

        assertThat(terms.get(2)).isSameAs(terms.get(0));
        assertReleased();
    }

    @Test
    void theLockOfACoroutineLastsUntilTheCommit() {
        manager.commit = Mono.fromRunnable(this::assertHeld);

        new CoroutineCalls(context.getBean(SuspendingMethods.class))
                .lockInReactor(7)
                .doOnNext(terms::addAll)
                .as(transaction::transactional)
                .block();

        assertReleased();
    }

    @Test
    void callsOfOneTransactionShareALockAndStillExcludeEachOther() {
        AtomicInteger inside = new AtomicInteger();
        Mono<?> work = Mono.fromRunnable(
                        () -> assertThat(inside.incrementAndGet()).isOne())
                .then(Mono.fromRunnable(inside::decrementAndGet).subscribeOn(Schedulers.parallel()));

        Flux.range(0, 200)
                .flatMap(each -> accounts.withdraw(1, work))
                .doOnNext(terms::add)
                .as(transaction::transactional)
                .blockLast();

        assertThat(terms).hasSize(200).containsOnly(terms.get(0));
        assertReleased();
    }

    @Test
    void aNewTransactionReleasesItsOwnLockAndSharesThatOfTheSuspendedOne() {
        withdraw(1)
                .then(accounts.withdrawAlone(2))
                .doOnNext(own -> assertThat(own.remaining()).isZero())
                .then(accounts.withdrawAlone(1))
                .doOnNext(shared -> assertThat(terms).containsExactly(shared))
                .doOnNext(shared -> assertHeld())
                .as(transaction::transactional)
                .block();

        assertReleased();
    }

    @Test
    void aTransactionWhoseLockWasLostFails() {
        manager.commit = Mono.error(new AssertionError("committed"));

        assertThatThrownBy(withdraw(1).doOnNext(Instances::supersede).as(transaction::transactional)::block)
                .isInstanceOf(TermEndedException.class);
    }

    @Test
    void aCancelledTransactionReleasesItsLock() throws Exception {
        CompletableFuture<Term> locked = new CompletableFuture<>();
        Disposable running = withdraw(1)
                .doOnNext(locked::complete)
                .then(Mono.never())
                .as(transaction::transactional)
                .subscribe();
        assertThat(locked.get().remaining()).isPositive();

        running.dispose();

        assertThat(locked.get().ended().get()).isEqualTo(TermEnd.RESIGNED);
    }

    @Test
    void aLockOutlastsACommitWhoseSubscriberHasCancelled() throws Exception {
        CompletableFuture<Term> locked = new CompletableFuture<>();
        CompletableFuture<Boolean> commits = new CompletableFuture<>();
        CompletableFuture<Void> committed = new CompletableFuture<>();
        manager.commit = Mono.fromFuture(committed, true).doOnSubscribe(subscription -> commits.complete(true));
        Disposable running =
                accounts.withdraw(1, TERM.doOnNext(locked::complete)).subscribe();
        commits.get();

        running.dispose();

        assertThatThrownBy(() -> accounts.tryToLock(1)).isInstanceOf(LockNotAcquiredException.class);
        assertThat(locked.get().remaining()).isPositive();
        committed.complete(null);
        assertThat(locked.get().ended().get()).isEqualTo(TermEnd.RESIGNED);
    }
}
