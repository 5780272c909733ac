/** Endpoints and their gRPC channels, for the adapter and the command. Not for users. */
@NullMarked
package io.mandate.store.etcd.internal;

import org.jspecify.annotations.NullMarked;
