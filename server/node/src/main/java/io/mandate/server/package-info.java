/**
 * A node: assembles and configures the other packages.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.server;

import org.jspecify.annotations.NullMarked;
