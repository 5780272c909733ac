/** TLS of the client port and of the peer port. */
@NullMarked
package io.mandate.server.tls;

import org.jspecify.annotations.NullMarked;
