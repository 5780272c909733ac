/** The past terms of elections, kept in the store for people. A move also tells an election from a lock by them. */
@NullMarked
package io.mandate.election.internal.elections.history;

import org.jspecify.annotations.NullMarked;
