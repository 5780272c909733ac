/** Support classes for the conformance suites and Mandate's own tests. This package is not public API. */
@NullMarked
package io.mandate.testkit.internal;

import org.jspecify.annotations.NullMarked;
