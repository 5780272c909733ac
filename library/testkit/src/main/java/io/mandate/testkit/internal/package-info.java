/** For the conformance suites and Mandate's own tests. It is not exported, and changes without notice. */
@NullMarked
package io.mandate.testkit.internal;

import org.jspecify.annotations.NullMarked;
