package io.mandate.spring.boot;

import java.lang.reflect.Method;
import org.springframework.util.ClassUtils;

/**
 * Thrown when a {@link LeaderOnly} method is called on an instance that is not the leader. The method has not run.
 *
 * @apiNote For applications with jobs.
 */
public final class NotLeaderException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception for a call of a method on an instance that does not lead the election. */
    public NotLeaderException(Method method, String election) {
        super(ClassUtils.getQualifiedMethodName(method) + " runs only on the leader of election " + election
                + ": call the leader, or try again later");
    }
}
