/**
 * The table of fences, and what the database guard's other packages share. A write begins in
 * {@code transaction.GuardedTransaction}.
 */
@NullMarked
package io.mandate.election.internal.jdbc.fence;

import org.jspecify.annotations.NullMarked;
