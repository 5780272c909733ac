/** The replica of one Raft group: it proposes, writes the log, applies what is committed and serves reads. */
@NullMarked
package io.mandate.server.raft.group;

import org.jspecify.annotations.NullMarked;
