/** Compares the replicas of a group by hashes of their data, and stops a member that differs from the majority. */
@NullMarked
package io.mandate.server.comparison;

import org.jspecify.annotations.NullMarked;
