/** Fetches the adapters and drivers that the distribution lacks. */
@NullMarked
package io.mandate.cli.drivers;

import org.jspecify.annotations.NullMarked;
