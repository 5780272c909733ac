/**
 * Keeps the database guard's two tables: locks a resource's fence, records operations, and deletes what has expired.
 */
@NullMarked
package io.mandate.election.internal.fence;

import org.jspecify.annotations.NullMarked;
