/** Tells what the session guard covers in an application, and warns of the work that it does not cover. */
@NullMarked
package io.mandate.spring.boot.internal.sessions;

import org.jspecify.annotations.NullMarked;
