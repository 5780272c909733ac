/** Kept jobs: tasks that stay with Spring's scheduler, and run on the leader under the session guard. */
@NullMarked
package io.mandate.spring.boot.internal.kept;

import org.jspecify.annotations.NullMarked;
