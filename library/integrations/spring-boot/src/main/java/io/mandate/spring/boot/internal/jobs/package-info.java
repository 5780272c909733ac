/** Defines jobs, registers them with their election, and invokes their runs. */
@NullMarked
package io.mandate.spring.boot.internal.jobs;

import org.jspecify.annotations.NullMarked;
