/** Superclasses of beans that the tests need in another package. */
@NullMarked
package io.mandate.spring.boot.other;

import org.jspecify.annotations.NullMarked;
