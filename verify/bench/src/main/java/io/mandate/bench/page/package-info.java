/** Makes {@code docs/performance.md} and its plots from the results of {@code verify/bench/page}. */
@NullMarked
package io.mandate.bench.page;

import org.jspecify.annotations.NullMarked;
