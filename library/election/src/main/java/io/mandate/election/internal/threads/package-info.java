/** Threads of the library, and what runs on them: users' work and callbacks, in order, and never on a loop. */
@NullMarked
package io.mandate.election.internal.threads;

import org.jspecify.annotations.NullMarked;
