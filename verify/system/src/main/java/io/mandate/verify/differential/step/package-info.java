/** The steps of the differential test, and the answers to them. */
@NullMarked
package io.mandate.verify.differential.step;

import org.jspecify.annotations.NullMarked;
