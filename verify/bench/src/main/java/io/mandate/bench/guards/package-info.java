/** Measures guarded writes in databases, for {@code verify/bench/page}. */
@NullMarked
package io.mandate.bench.guards;

import org.jspecify.annotations.NullMarked;
