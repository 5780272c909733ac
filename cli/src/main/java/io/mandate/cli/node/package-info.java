/** Commands that run a node, and where their settings come from. */
@NullMarked
package io.mandate.cli.node;

import org.jspecify.annotations.NullMarked;
