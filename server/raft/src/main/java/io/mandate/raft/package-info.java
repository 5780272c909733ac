/**
 * Raft as a pure state machine: one member's part in one group. {@link io.mandate.raft.RaftCore} is its API.
 *
 * <p>Pure: no I/O, threads, clocks or loggers; time and randomness are passed in. The caller persists, sends and
 * applies what {@link io.mandate.raft.Ready} says, in its order.
 *
 * <p>The rules are those of Diego Ongaro's thesis, "Consensus: Bridging Theory and Practice" (2014), whose sections are
 * cited as §. The division of work between the core and its caller is that of etcd's raft module.
 */
@NullMarked
package io.mandate.raft;

import org.jspecify.annotations.NullMarked;
