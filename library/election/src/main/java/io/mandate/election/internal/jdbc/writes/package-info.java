/** Asks a database whether a transaction has written, and has it refuse a commit within a script. */
@NullMarked
package io.mandate.election.internal.jdbc.writes;

import org.jspecify.annotations.NullMarked;
