/** The outbox in a Spring Boot application. */
@NullMarked
package io.mandate.outbox.internal.spring;

import org.jspecify.annotations.NullMarked;
