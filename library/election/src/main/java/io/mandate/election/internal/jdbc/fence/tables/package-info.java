/** Finds, creates and checks the guard's tables. */
@NullMarked
package io.mandate.election.internal.jdbc.fence.tables;

import org.jspecify.annotations.NullMarked;
