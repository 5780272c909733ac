/**
 * Elections on Consul: {@link io.mandate.store.consul.ConsulStore} is where to begin.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.store.consul;

import org.jspecify.annotations.NullMarked;
