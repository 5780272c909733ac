/** Loads and verifies PEM certificates and keys for the server and the store adapters. It is not public API. */
@NullMarked
package io.mandate.tls;

import org.jspecify.annotations.NullMarked;
