/** The application's candidates, and the beans that give them the work which annotations declare. */
@NullMarked
package io.mandate.spring.boot.internal.candidates;

import org.jspecify.annotations.NullMarked;
