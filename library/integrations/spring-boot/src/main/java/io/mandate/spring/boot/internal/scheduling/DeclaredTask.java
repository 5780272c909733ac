package io.mandate.spring.boot.internal.scheduling;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/**
 * What the application has declared of a task that is to be a job.
 *
 * @param election as in {@code LeaderOnly.election}
 * @param method null for a task that is registered in code
 */
record DeclaredTask(String election, String name, @Nullable Method method) {}
