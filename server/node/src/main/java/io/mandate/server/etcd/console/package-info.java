/**
 * The stream of the console: views of nodes, elections, partitions, leases and keys, each with what its user may read.
 */
@NullMarked
package io.mandate.server.etcd.console;

import org.jspecify.annotations.NullMarked;
