/** Finds and opens a store: its address, its driver, certificates and users, and the first slow requests. */
@NullMarked
package io.mandate.cli.connect;

import org.jspecify.annotations.NullMarked;
