package io.mandate.spring.boot;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method under a {@linkplain io.mandate.election.DistributedLock lock}, on any instance. {@link CurrentTerm#get}
 * is the lock's term within, for guards.
 *
 * <p>The lock is taken before a transaction of the method begins. It is held until the transaction that the method
 * works in has completed, also if that is the caller's, whose commit fails if the lock was lost. A call or a
 * transaction that holds the lock already goes on in the same term.
 *
 * <p>If the method returns a future or a reactive type, or is a {@code suspend} function, the lock is held until that
 * completes, and that is cancelled if the lock is lost. No thread is interrupted. As with {@code @Transactional}, a
 * call from within the same bean is not intercepted.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface WithLock {
    /** The name of the lock, in which placeholders are resolved. With a {@link #key}, the lock is {@code name/key}. */
    String name();

    /**
     * A SpEL expression on the arguments, such as {@code #order.id} or {@code #p0}. Calls with different keys do not
     * wait for each other. Its value must be neither null nor empty, and must have the same {@code toString()} on all
     * instances. By default all calls share one lock.
     */
    String key() default "";

    /** How long to wait for the lock before {@link LockNotAcquiredException} is thrown; {@code 0s} tries once. */
    String timeout() default "30s";

    /** After how long the lock is unlocked although the call goes on; by default never. */
    String holdLimit() default "";
}
