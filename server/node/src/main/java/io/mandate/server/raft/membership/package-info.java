/** The members of the cluster: who may connect, how a change is decided, and how each group follows it. */
@NullMarked
package io.mandate.server.raft.membership;

import org.jspecify.annotations.NullMarked;
