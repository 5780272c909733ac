/** The port for clients: it accepts connections, bounds them, and tells gRPC from HTTP/1.1 on each. */
@NullMarked
package io.mandate.server.http.port;

import org.jspecify.annotations.NullMarked;
