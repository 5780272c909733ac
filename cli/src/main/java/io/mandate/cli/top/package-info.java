/** {@code mandate top}: figures that are read from the nodes' metrics, compared, and drawn. */
@NullMarked
package io.mandate.cli.top;

import org.jspecify.annotations.NullMarked;
