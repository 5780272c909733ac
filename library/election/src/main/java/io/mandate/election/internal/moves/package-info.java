/** Moves an election to another store or name, while its candidates run. */
@NullMarked
package io.mandate.election.internal.moves;

import org.jspecify.annotations.NullMarked;
