/**
 * Elections on a ZooKeeper ensemble: {@link io.mandate.store.zookeeper.ZooKeeperStore} is where to begin.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.store.zookeeper;

import org.jspecify.annotations.NullMarked;
