/** Tests of jobs that keep their {@code @Scheduled}. */
@NullMarked
package io.mandate.spring.boot.kept;

import org.jspecify.annotations.NullMarked;
