/**
 * Reads the annotations of beans, checks that their methods can be intercepted, and takes the locks of
 * {@code @WithLock}.
 */
@NullMarked
package io.mandate.spring.boot.internal.annotations;

import org.jspecify.annotations.NullMarked;
