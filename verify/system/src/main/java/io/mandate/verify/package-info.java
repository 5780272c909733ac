/** Starts real clusters, sends requests to them and injects faults. */
@NullMarked
package io.mandate.verify;

import org.jspecify.annotations.NullMarked;
