/** Tests of the test kit. */
@NullMarked
package io.mandate.testkit;

import org.jspecify.annotations.NullMarked;
