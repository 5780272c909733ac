/** Elections on Consul. Start with {@link io.mandate.store.consul.ConsulStore}. */
@NullMarked
package io.mandate.store.consul;

import org.jspecify.annotations.NullMarked;
