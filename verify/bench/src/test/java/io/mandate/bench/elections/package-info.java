/**
 * Elections of this library and of others, on the same servers: {@code verify/bench/elections}. These are test sources,
 * so that the other libraries are on no other class path.
 */
@NullMarked
package io.mandate.bench.elections;

import org.jspecify.annotations.NullMarked;
