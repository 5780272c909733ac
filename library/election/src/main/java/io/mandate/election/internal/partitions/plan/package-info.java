/**
 * Plans which member of a workload should own which partition. A plan is a pure function of the present members and the
 * previous plan.
 */
@NullMarked
package io.mandate.election.internal.partitions.plan;

import org.jspecify.annotations.NullMarked;
