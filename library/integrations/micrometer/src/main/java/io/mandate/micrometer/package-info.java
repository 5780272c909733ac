/** Meters of elections, locks, partitions and guards, for Micrometer. */
@NullMarked
package io.mandate.micrometer;

import org.jspecify.annotations.NullMarked;
