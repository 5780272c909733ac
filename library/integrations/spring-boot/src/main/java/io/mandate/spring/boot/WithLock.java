package io.mandate.spring.boot;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method while holding a {@linkplain io.mandate.election.DistributedLock distributed lock}, on any instance.
 * During the call, {@link CurrentTerm#get} returns the term of the lock, which you pass to guards.
 *
 * <p>The lock is acquired before the method's transaction begins, and is held until that transaction has committed or
 * rolled back. If the method joins its caller's transaction, the lock is held until the caller's transaction completes,
 * and the commit fails if the lock was lost. The lock is reentrant: a call or a transaction that already holds it
 * continues in the same term.
 *
 * <p>Each writing transaction under the lock passes the lock's fence in the database, so a holder that was replaced
 * commits nothing. That includes the caller's transaction, and none on other threads.
 *
 * <p>If the method returns a future or a reactive type, or is a Kotlin {@code suspend} function, the lock is held until
 * the result completes, and the result is cancelled if the lock is lost. Losing the lock never interrupts a thread.
 *
 * <p>As with {@code @Transactional}, a call from within the same bean is not intercepted.
 *
 * @apiNote For applications.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface WithLock {
    /**
     * The name of the lock, which may contain placeholders but cannot refer to the method's arguments. With a
     * {@link #key}, the full name of the lock is {@code name/key}.
     */
    String name();

    /**
     * A SpEL expression over the method's arguments, such as {@code #order.id} or {@code #p0}, that selects one lock
     * for each value. Calls with different keys do not wait for each other. The value must be neither null nor empty,
     * and its {@code toString()} must be the same on all instances. By default all calls share one lock.
     */
    String key() default "";

    /**
     * How long a call waits for the lock before it throws {@link LockNotAcquiredException}, at most one day. With
     * {@code 0s}, the call makes a single attempt.
     */
    String timeout() default "30s";

    /**
     * The maximum time for which the lock is held. After that time the lock is released although the call continues,
     * and its writes fail. By default there is no limit.
     */
    String holdLimit() default "";

    /**
     * Whether the transactions under the lock pass its fence, and writes with auto-commit check its term. With false, a
     * replaced holder can commit. It has no effect in an application without a {@code DataSource} bean.
     */
    boolean guarded() default true;
}
