package io.mandate.spring.boot.internal.jdbc;

import io.mandate.election.internal.shared.CallerWarning;
import java.lang.reflect.Method;
import org.springframework.util.ClassUtils;

/** Warns of work that a team may believe to be under the session guard, and that is not (invariant J7). Thread-safe. */
public final class Escapes {

    private static final CallerWarning OWN_CALLS = new CallerWarning(
            Escapes.class,
            "own-calls-not-guarded",
            "the job's runs are guarded, but its bean has no proxy,"
                    + " so your own calls of the method run on any instance without the guard",
            "if you call it, let neither its class nor its scheduled methods and listeners be final," + " private or"
                    + " static");

    private static final CallerWarning PARTLY_GUARDED = new CallerWarning(
            Escapes.class,
            "job-is-partly-guarded",
            "a replaced leader can commit on the threads of Reactor",
            "write on the job's thread or in Spring's executors, or pass the term to a guard");

    private Escapes() {}

    /** Warns of a method that continues on threads to which the session guard does not follow it. */
    public static void warnOfOtherThreads(Method method) {
        PARTLY_GUARDED.log("method=" + ClassUtils.getQualifiedMethodName(method));
    }

    public static void warnOfOwnCalls(Method method) {
        OWN_CALLS.log("method=" + ClassUtils.getQualifiedMethodName(method));
    }
}
