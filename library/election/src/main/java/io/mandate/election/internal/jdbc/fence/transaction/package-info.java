/** One guarded transaction, from the fence to the verdict on its commit. */
@NullMarked
package io.mandate.election.internal.jdbc.fence.transaction;

import org.jspecify.annotations.NullMarked;
