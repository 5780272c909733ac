/** Tests of jobs that keep their {@code @Scheduled}. */
@NullMarked
package io.mandate.spring.boot.generated;

import org.jspecify.annotations.NullMarked;
