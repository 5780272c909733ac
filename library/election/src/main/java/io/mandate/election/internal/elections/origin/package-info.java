/** What a store says about the tokens of its elections: which counter issues them, and which elections have moved. */
@NullMarked
package io.mandate.election.internal.elections.origin;

import org.jspecify.annotations.NullMarked;
