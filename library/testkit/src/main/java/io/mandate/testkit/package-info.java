/**
 * Test support for code that uses elections: in-memory stores with fault injection, and the conformance suites for
 * store adapters and guards. For a unit test, start with {@link io.mandate.testkit.ElectionExtension}.
 */
@NullMarked
package io.mandate.testkit;

import org.jspecify.annotations.NullMarked;
