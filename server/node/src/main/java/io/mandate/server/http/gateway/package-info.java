/** etcd's JSON gateway: a POST becomes a call of the same service that gRPC would call. */
@NullMarked
package io.mandate.server.http.gateway;

import org.jspecify.annotations.NullMarked;
