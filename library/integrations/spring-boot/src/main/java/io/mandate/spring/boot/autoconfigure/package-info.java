/** The properties {@code mandate.*}, and the beans that they describe. */
@NullMarked
package io.mandate.spring.boot.autoconfigure;

import org.jspecify.annotations.NullMarked;
