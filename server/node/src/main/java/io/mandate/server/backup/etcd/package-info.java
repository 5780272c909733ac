/** Reads the file of etcd's {@code etcdctl snapshot save} as a keyspace. */
@NullMarked
package io.mandate.server.backup.etcd;

import org.jspecify.annotations.NullMarked;
