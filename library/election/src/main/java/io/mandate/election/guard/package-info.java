/**
 * Guards, which protect a resource from leaders that have been replaced. A {@link io.mandate.election.guard.Guard}
 * refuses a write whose fencing token is smaller than the largest token that has written to the resource. The check and
 * the write are one atomic step.
 *
 * <p>There are guards for {@linkplain io.mandate.election.guard.file files}, {@linkplain io.mandate.election.guard.jdbc
 * relational databases} and {@linkplain io.mandate.election.guard.http objects over HTTP}. Separate modules have guards
 * for MongoDB, Kafka and the keys of the store. For any other resource, implement the interface.
 */
@NullMarked
package io.mandate.election.guard;

import org.jspecify.annotations.NullMarked;
