package io.mandate.spring.boot;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Restricts a method or a bean to the instance that leads an election.
 *
 * <ul>
 *   <li><b>A method</b> runs only on the leader, where {@link CurrentTerm#get} is its term. Elsewhere a method without
 *       a result is skipped, as suits {@code @Scheduled} and {@code @EventListener}; one with a result throws
 *       {@link NotLeaderException}. A hand-over waits for calls that are under way, and for the transactions of their
 *       callers, whose commit fails if the term is over.
 *   <li><b>A {@link org.springframework.context.Lifecycle} bean</b> is started when a term begins, and stopped before
 *       the election is released. If its class is not yours, annotate its {@code @Bean} method, and turn its automatic
 *       start off. If its class is annotated, its {@code @Scheduled} methods and its listeners are restricted too.
 *   <li><b>Another class</b>: all its methods are restricted, except private and static ones and those of
 *       {@code Object}.
 * </ul>
 *
 * <p>As with {@code @Transactional}, a call from within the same bean is not intercepted. A call lasts until the future
 * or the reactive stream that it returns has completed, and these are cancelled when the term is over. A reactive
 * method or a {@code suspend} function is admitted, and called, at each subscription; its Reactor context has the term
 * under the key {@code Term.class}. A leader can be paused at any time, so writes need a guard.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface LeaderOnly {
    /** The name of the election, in which placeholders and SpEL are resolved; by default {@code mandate.election}. */
    String election() default "";

    /** Whether a method without a result throws too, and is not skipped. */
    boolean required() default false;
}
