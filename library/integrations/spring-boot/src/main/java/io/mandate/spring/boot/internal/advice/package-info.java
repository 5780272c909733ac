/** Intercepts the calls of {@code @LeaderOnly} and {@code @WithLock} methods, and decides which of them may run. */
@NullMarked
package io.mandate.spring.boot.internal.advice;

import org.jspecify.annotations.NullMarked;
