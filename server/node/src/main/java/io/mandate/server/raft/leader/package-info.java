/** What a node knows of the leader of a group, and its calls to that leader. */
@NullMarked
package io.mandate.server.raft.leader;

import org.jspecify.annotations.NullMarked;
