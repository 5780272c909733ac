/**
 * Elections of this library and of others, on the same servers, for {@code verify/bench/page}. The other libraries have
 * the scope "provided", so no other package may use this one.
 */
@NullMarked
package io.mandate.bench.elections;

import org.jspecify.annotations.NullMarked;
