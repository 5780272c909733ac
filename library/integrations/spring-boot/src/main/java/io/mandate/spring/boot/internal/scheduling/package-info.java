/** Makes jobs of the tasks that stay with Spring's scheduler. */
@NullMarked
package io.mandate.spring.boot.internal.scheduling;

import org.jspecify.annotations.NullMarked;
