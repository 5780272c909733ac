/** Passes the fences of a thread's locks in the transactions that a framework or the application manages. */
@NullMarked
package io.mandate.election.internal.jdbc.locks;

import org.jspecify.annotations.NullMarked;
