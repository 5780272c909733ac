/** Runs TLC on the specifications, as they are and with each planted mistake. */
@NullMarked
package io.mandate.specs;

import org.jspecify.annotations.NullMarked;
