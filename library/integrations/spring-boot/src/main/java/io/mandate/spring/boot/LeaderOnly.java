package io.mandate.spring.boot;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Restricts a method or a bean to the instance that leads an election. The effect depends on what is annotated:
 *
 * <ul>
 *   <li><b>A method</b> runs only on the leader, and {@link CurrentTerm#get} returns the leader's term during the call.
 *       On other instances, a {@code void} method is skipped, which suits {@code @EventListener}. A method with a
 *       result, and one of a controller, throws {@link NotLeaderException}. While nobody leads, each call waits for up
 *       to 10 s, and then throws. A hand-over waits for running calls and for the transactions of their callers. The
 *       commit of such a transaction fails if the term has ended.
 *   <li><b>A {@link org.springframework.context.Lifecycle} bean</b> is started when a term begins, and stopped before
 *       the election is released. For a third-party class, annotate the {@code @Bean} method and turn off the bean's
 *       automatic startup. If the class itself is annotated, its {@code @Scheduled} methods and event listeners are
 *       restricted too.
 *   <li><b>Any other class</b> has all its methods restricted, except private methods, static methods and the methods
 *       of {@code Object}.
 * </ul>
 *
 * <p>As with {@code @Transactional}, a call from within the same bean is not intercepted.
 *
 * <p>If the method returns a future or a reactive stream, the call lasts until that result completes, and the result is
 * cancelled when the term ends. For a reactive method or a Kotlin {@code suspend} function, leadership is checked and
 * the method is called at each subscription. The Reactor context holds the term under the key {@code Term.class}.
 *
 * <p>A {@code @Scheduled} method is a job. Spring still reads its schedule and runs it on its own scheduler. A cron
 * slot runs once through deployments, a fixed rate or delay keeps its rhythm, and a run goes on after a pause or an
 * outage of the store unless another instance replaces it. {@link LeaderTasks} does the same for a task that is
 * registered in code.
 *
 * <p>A leader can be paused at any time and continue after its term has ended. So its writes to SQL databases are
 * {@linkplain #guarded guarded}. Pass its term to a guard of any other resource.
 *
 * @apiNote For applications with jobs.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface LeaderOnly {
    /**
     * The name of the election, which may contain placeholders and SpEL. Defaults to the property
     * {@code mandate.election}.
     */
    String election() default "";

    /**
     * The name of a {@code @Scheduled} method's job, which may contain placeholders and SpEL. Defaults to
     * {@code beanName.methodName}, so without it, renaming the bean or the method creates a new job.
     */
    String name() default "";

    /**
     * Whether a {@code void} method throws {@link NotLeaderException} on an instance that does not lead. By default the
     * call is skipped silently.
     */
    boolean required() default false;

    /**
     * Whether the method runs under the {@linkplain io.mandate.election.job.SessionGuard session guard}, so that a
     * replaced leader commits nothing to a SQL database once its successor has used that database. It has no effect in
     * an application without a {@code DataSource} bean.
     */
    boolean guarded() default true;
}
