/** The past terms of elections, kept in the store for people. No decision depends on them. */
@NullMarked
package io.mandate.election.internal.elections.history;

import org.jspecify.annotations.NullMarked;
