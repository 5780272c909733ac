package io.mandate.spring.boot.internal.scheduling;

import java.lang.reflect.Method;
import org.springframework.util.ClassUtils;

/**
 * What the application has declared of a task that is to be a job.
 *
 * @param election as in {@code LeaderOnly.election}
 * @param target the bean, or the task that was wrapped in code
 * @param method the method of the target that a run calls
 */
record DeclaredTask(String election, String name, Object target, Method method, boolean isInCode, boolean isGuarded) {
    static DeclaredTask inCode(String election, String name, Runnable task) {
        return new DeclaredTask(
                election, name, task, ClassUtils.getMethod(task.getClass(), "run", new Class<?>[0]), true, true);
    }
}
