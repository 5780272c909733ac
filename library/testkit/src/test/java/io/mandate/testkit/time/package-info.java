/** Tests of virtual time. */
@NullMarked
package io.mandate.testkit.time;

import org.jspecify.annotations.NullMarked;
