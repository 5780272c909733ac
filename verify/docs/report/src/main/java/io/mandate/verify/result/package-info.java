/** The files in which long runs leave their results, so that they can be resumed and reported. */
@NullMarked
package io.mandate.verify.result;

import org.jspecify.annotations.NullMarked;
