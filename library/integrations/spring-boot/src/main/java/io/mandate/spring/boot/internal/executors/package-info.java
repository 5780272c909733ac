/** Makes Spring's executors and schedulers pass a job's guard on to its tasks. */
@NullMarked
package io.mandate.spring.boot.internal.executors;

import org.jspecify.annotations.NullMarked;
