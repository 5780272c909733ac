/**
 * Clusters of real server processes on loopback, of etcd or Mandate with the same flags: start, signal, restart, wipe,
 * measure.
 */
@NullMarked
package io.mandate.verify.process;

import org.jspecify.annotations.NullMarked;
