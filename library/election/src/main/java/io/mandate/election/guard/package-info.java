/**
 * The resource's half of an election. A {@link io.mandate.election.guard.Guard} refuses a writer whose fencing token is
 * smaller than the largest that has written, in one atomic step with the write.
 *
 * <p>There are guards for {@linkplain io.mandate.election.guard.file files}, {@linkplain io.mandate.election.guard.jdbc
 * databases} and {@linkplain io.mandate.election.guard.http objects over HTTP}, and one for keys of the store beside
 * its adapter. For another resource, implement the interface.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.election.guard;

import org.jspecify.annotations.NullMarked;
