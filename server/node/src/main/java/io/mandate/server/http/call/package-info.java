/** What calls share over gRPC and over the gateway: the accounting of their memory, and their meters. */
@NullMarked
package io.mandate.server.http.call;

import org.jspecify.annotations.NullMarked;
