package io.mandate.outbox;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a method of a Spring bean the handler of the {@link Outbox}'s messages of one class. The method returns
 * nothing, and takes the payload and, if it needs one, a {@link Delivery}. It runs on any instance, and outside any
 * transaction.
 *
 * @apiNote For applications with jobs.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface OutboxHandler {
    /** The name under which the messages are stored. Keep it for as long as any of them waits. */
    String name();

    /** How many calls an instance makes at once. */
    int threads() default Handler.THREADS;

    /** After how long a call is interrupted and counts as failed, such as {@code 30s}. It may have placeholders. */
    String timeLimit() default "5m";
}
