package io.mandate.spring.boot.jdbc;

import io.mandate.election.Term;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.spring.boot.internal.jpa.EntityRefresh;
import java.util.Objects;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * A {@link JdbcGuard} that protects the caller's Spring transaction, whether {@code @Transactional} or a
 * {@link TransactionTemplate} has started it. Get one from {@link TransactionalGuards}.
 *
 * <p>Every failure marks the transaction as rollback-only, so a refused leader writes nothing even if it catches the
 * exception. The commit fails if the term has ended by then. It also fails if the application caught a database error
 * that aborted the transaction or rolled back the fence. If the fence was rolled back with a nested transaction, the
 * guard writes it again before the commit. If the database's commit itself fails, Spring throws an exception and the
 * outcome is unknown.
 *
 * <p>Database failures are thrown as Spring's {@link org.springframework.dao.DataAccessException}.
 * {@link io.mandate.election.guard.Guard} describes all other exceptions. This class is thread-safe.
 *
 * @apiNote For applications.
 */
public final class TransactionalGuard {
    private final JdbcGuard guard;
    private final DataSource dataSource;
    private final JdbcTemplate jdbc;
    private final TransactionTemplate callers;
    private final EntityRefresh refresh;

    /**
     * Creates a transactional guard from a JDBC guard, its data source, and the transaction manager of that data
     * source.
     */
    public TransactionalGuard(JdbcGuard guard, DataSource dataSource, PlatformTransactionManager transactions) {
        this.guard = guard;
        this.dataSource = dataSource instanceof TransactionAwareDataSourceProxy proxy
                ? Objects.requireNonNull(proxy.getTargetDataSource())
                : dataSource;
        this.jdbc = new JdbcTemplate(this.dataSource);
        this.callers = new TransactionTemplate(
                transactions, new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_MANDATORY));
        this.refresh = EntityRefresh.IF_IN_DOUBT;
    }

    private TransactionalGuard(TransactionalGuard other, JdbcGuard guard, EntityRefresh refresh) {
        this.guard = guard;
        this.dataSource = other.dataSource;
        this.jdbc = other.jdbc;
        this.callers = other.callers;
        this.refresh = refresh;
    }

    /**
     * Returns a guard of the same resource whose fences do not read JPA's entities again. Use it if the resource
     * protects none of the entities that were loaded before.
     */
    public TransactionalGuard keepingEntities() {
        return new TransactionalGuard(this, guard, EntityRefresh.NEVER);
    }

    /**
     * Returns a guard of the same resource whose fences always read JPA's entities again. Use it if their rows are also
     * written without this fence, or are read from a replica.
     */
    public TransactionalGuard refreshingEntities() {
        return new TransactionalGuard(this, guard, EntityRefresh.ALWAYS);
    }

    /**
     * Returns a guard of the same resource that {@linkplain JdbcGuard#acceptingOldSnapshots accepts an old snapshot} on
     * MySQL and MariaDB. Use it if the transaction relies on no plain SELECT of the resource's data, and on no entity.
     */
    public TransactionalGuard acceptingOldSnapshots() {
        return new TransactionalGuard(this, guard.acceptingOldSnapshots(), refresh);
    }

    /**
     * Records the term's fencing token in the current transaction, so that earlier terms can no longer write, and locks
     * the resource until the transaction ends. Call this method before you read the data on which your writes depend.
     * Entities that Hibernate has loaded before are brought up to date, unless it is certain that no other holder has
     * written since.
     *
     * @throws org.springframework.dao.ConcurrencyFailureException if earlier reads are outdated, and cannot be renewed
     * @throws io.mandate.election.guard.StaleTokenException if a later leader has written
     * @throws IllegalTransactionStateException if no transaction is active on the guard's data source
     */
    public void fence(Term term) {
        inTransaction(connection -> TransactionFences.current().enter(guard, jdbc, term, connection, refresh));
    }

    /**
     * Fences like {@link #fence}, and then runs an operation in the current transaction, unless any leader has already
     * committed an operation with the same id.
     *
     * @param operationId the id by which repetitions are recognized, of 1 to 200 characters
     * @param operation the work, whose result may have up to 4,096 bytes of UTF-8; null counts as an empty string
     * @return the operation's result, or the stored result if the operation was committed before
     */
    public String once(Term term, String operationId, Supplier<String> operation) {
        return inTransaction(connection -> TransactionFences.current()
                .enter(guard, jdbc, term, connection, refresh)
                .once(operationId, same -> operation.get()));
    }

    /** Runs an operation that has no result, with the same guarantees as {@link #once}. */
    public void runOnce(Term term, String operationId, Runnable operation) {
        once(term, operationId, () -> {
            operation.run();
            return "";
        });
    }

    private <T> T inTransaction(ConnectionCallback<T> step) {
        if (!TransactionSynchronizationManager.hasResource(dataSource)) {
            throw new IllegalTransactionStateException(
                    "a guard protects only a transaction of its data source, and " + whyThereIsNone());
        }
        return Objects.requireNonNull(callers.execute(transaction -> jdbc.execute(step)));
    }

    private static String whyThereIsNone() {
        String name = TransactionSynchronizationManager.getCurrentTransactionName();
        if (TransactionSynchronizationManager.isActualTransactionActive()) {
            return "the transaction" + (name == null ? "" : " of " + name) + " has no connection of that data source:"
                    + " name its manager in @Transactional, or make a TransactionalGuard for the data source of this"
                    + " transaction. A JpaTransactionManager needs the data source, and a JpaDialect that shares its"
                    + " connection";
        }
        if (name != null) {
            return "the propagation of " + name + " has begun no transaction: use REQUIRED or REQUIRES_NEW";
        }
        return "there is none: use @Transactional or a TransactionTemplate. The annotation has no effect on a call"
                + " from within its own bean, on a private or final method, or on work in another thread";
    }
}
