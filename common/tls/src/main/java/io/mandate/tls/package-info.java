/** Certificates and keys in PEM, for the server and for the adapters of stores. Not for users. */
@NullMarked
package io.mandate.tls;

import org.jspecify.annotations.NullMarked;
