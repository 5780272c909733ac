/** Requests on their way into the log: the bounded queue, the batches that become entries, and their outcomes. */
@NullMarked
package io.mandate.server.raft.proposal;

import org.jspecify.annotations.NullMarked;
