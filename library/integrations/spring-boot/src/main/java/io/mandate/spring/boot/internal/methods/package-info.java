/** Finds the methods of beans that the annotations restrict or guard. */
@NullMarked
package io.mandate.spring.boot.internal.methods;

import org.jspecify.annotations.NullMarked;
