/** Examines the application's beans at startup, and registers the beans that do so. */
@NullMarked
package io.mandate.spring.boot.internal.scan;

import org.jspecify.annotations.NullMarked;
