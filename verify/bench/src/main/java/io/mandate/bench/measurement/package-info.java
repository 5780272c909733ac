/** The measurements, one class for each benchmark or group of benchmarks. */
@NullMarked
package io.mandate.bench.measurement;

import org.jspecify.annotations.NullMarked;
