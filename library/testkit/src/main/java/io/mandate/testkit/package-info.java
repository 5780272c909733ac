/**
 * For tests of code that uses elections: in-memory stores with faults on demand, and the conformance suite that every
 * store adapter must pass.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.testkit;

import org.jspecify.annotations.NullMarked;
