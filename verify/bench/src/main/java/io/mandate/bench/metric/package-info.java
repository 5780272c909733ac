/** The metrics with their units, and the samples of both products. */
@NullMarked
package io.mandate.bench.metric;

import org.jspecify.annotations.NullMarked;
