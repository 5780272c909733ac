/** ShedLock's own tests, for the tests of each store. */
@NullMarked
package io.mandate.shedlock.conformance;

import org.jspecify.annotations.NullMarked;
