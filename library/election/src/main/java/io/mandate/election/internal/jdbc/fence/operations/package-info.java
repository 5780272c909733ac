/** Records the operations that must run only once, and deletes old records. */
@NullMarked
package io.mandate.election.internal.jdbc.fence.operations;

import org.jspecify.annotations.NullMarked;
