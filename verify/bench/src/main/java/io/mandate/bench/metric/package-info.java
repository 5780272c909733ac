/** The metrics with their units and goals, and the samples of both products. */
@NullMarked
package io.mandate.bench.metric;

import org.jspecify.annotations.NullMarked;
