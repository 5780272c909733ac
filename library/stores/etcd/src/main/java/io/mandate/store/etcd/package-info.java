/**
 * Elections on a Mandate cluster, on a Mandate node in the same JVM, or on etcd 3.4 or later, and a guard for keys in
 * the same store. Start with {@link io.mandate.store.etcd.EtcdStore}.
 */
@NullMarked
package io.mandate.store.etcd;

import org.jspecify.annotations.NullMarked;
