/** Makes a lock of an election: each acquisition is a candidate of its own. */
@NullMarked
package io.mandate.election.internal.elections.lock;

import org.jspecify.annotations.NullMarked;
