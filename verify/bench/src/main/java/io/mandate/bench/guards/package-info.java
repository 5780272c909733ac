/** Measures guarded writes in databases, for {@code verify/bench/page} and {@code verify/bench/guard}. */
@NullMarked
package io.mandate.bench.guards;

import org.jspecify.annotations.NullMarked;
