/** The measurements, one class for each row or group of rows. */
@NullMarked
package io.mandate.bench.measurement;

import org.jspecify.annotations.NullMarked;
