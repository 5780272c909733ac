/**
 * A store's metadata on fencing tokens: which sequence (counter) the tokens of each election come from, and which
 * elections have moved.
 */
@NullMarked
package io.mandate.election.internal.elections.origin;

import org.jspecify.annotations.NullMarked;
