/** Drives one candidate through an election: its campaigns, its terms and the work in them. */
@NullMarked
package io.mandate.election.internal.elections.candidate;

import org.jspecify.annotations.NullMarked;
