/** Serves the console as the actuator endpoint {@code mandateconsole} of a Spring Boot application. */
@NullMarked
package io.mandate.spring.boot.console;

import org.jspecify.annotations.NullMarked;
