/** Lends a connection to guarded work, which must not end the transaction. */
@NullMarked
package io.mandate.election.internal.jdbc.loan;

import org.jspecify.annotations.NullMarked;
