/** The memory budget of a node, from which its quota and its limits in bytes follow. */
@NullMarked
package io.mandate.server.memory;

import org.jspecify.annotations.NullMarked;
