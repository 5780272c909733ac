/** The services for operators: Maintenance and Cluster. */
@NullMarked
package io.mandate.server.etcd.maintenance;

import org.jspecify.annotations.NullMarked;
