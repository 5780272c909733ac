/**
 * Writes {@code docs/reference/conformance.md} from the results of the conformance suites on each store. It is in the
 * last module of the build, after the tests of all adapters.
 */
@NullMarked
package io.mandate.conformance;

import org.jspecify.annotations.NullMarked;
