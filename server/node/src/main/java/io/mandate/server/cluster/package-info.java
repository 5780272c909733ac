/** The first members of a cluster, and the ids that follow from their peer URLs. */
@NullMarked
package io.mandate.server.cluster;

import org.jspecify.annotations.NullMarked;
