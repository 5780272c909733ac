/** Leader-only beans, methods and jobs in Spring Boot, and events for gained and lost leadership. */
@NullMarked
package io.mandate.spring.boot;

import org.jspecify.annotations.NullMarked;
