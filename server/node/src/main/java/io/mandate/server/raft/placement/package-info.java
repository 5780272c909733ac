/** Which member leads which group: leaders are spread over the members, and handed over when a node stops. */
@NullMarked
package io.mandate.server.raft.placement;

import org.jspecify.annotations.NullMarked;
