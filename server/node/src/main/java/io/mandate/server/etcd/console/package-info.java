/**
 * The console of a node. Its stream is a gRPC method behind the JSON gateway, so users, limits, flow control and the
 * audit log need no second implementation; {@code EventSource} could not send a token. A slow page misses views, and
 * the node keeps none for it.
 *
 * <p>The console's own origin needs no {@code --cors} under TLS or at a literal address. A plain host name does,
 * because a stranger could have pointed it at the node.
 */
@NullMarked
package io.mandate.server.etcd.console;

import org.jspecify.annotations.NullMarked;
