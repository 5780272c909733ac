/** Clusters in network namespaces, the faults of their networks, processes and disks, and what their clients see. */
@NullMarked
package io.mandate.verify.nemesis.cluster;

import org.jspecify.annotations.NullMarked;
