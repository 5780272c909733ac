/** Locks and leader events for Spring Integration 6.5 and 7. */
@NullMarked
package io.mandate.spring.integration;

import org.jspecify.annotations.NullMarked;
