/**
 * The bytes of log entries, of Raft messages and of calls between members. They are stored and sent, so they are
 * formats.
 */
@NullMarked
package io.mandate.server.raft.codec;

import org.jspecify.annotations.NullMarked;
