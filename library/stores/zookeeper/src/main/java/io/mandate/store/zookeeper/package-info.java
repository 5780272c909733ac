/** Elections on a ZooKeeper ensemble. Start with {@link io.mandate.store.zookeeper.ZooKeeperStore}. */
@NullMarked
package io.mandate.store.zookeeper;

import org.jspecify.annotations.NullMarked;
