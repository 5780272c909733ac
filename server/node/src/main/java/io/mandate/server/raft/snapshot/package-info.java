/** The snapshots of a group: their files, when they are saved, and how they reach other members. */
@NullMarked
package io.mandate.server.raft.snapshot;

import org.jspecify.annotations.NullMarked;
