/** Commands that show a cluster and change its members. */
@NullMarked
package io.mandate.cli.cluster;

import org.jspecify.annotations.NullMarked;
