/** Writes the fixtures. This module's classes run with a released build's jars, so they use only its public API. */
@NullMarked
package io.mandate.formats;

import org.jspecify.annotations.NullMarked;
