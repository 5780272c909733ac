/**
 * The single event loop that runs all Raft groups of a node: submitting tasks to it, and detecting that it is stuck.
 */
@NullMarked
package io.mandate.server.raft.loop;

import org.jspecify.annotations.NullMarked;
