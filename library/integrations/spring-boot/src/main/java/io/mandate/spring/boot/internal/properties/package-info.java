/** The properties of jobs and methods, and the syntax of durations. */
@NullMarked
package io.mandate.spring.boot.internal.properties;

import org.jspecify.annotations.NullMarked;
