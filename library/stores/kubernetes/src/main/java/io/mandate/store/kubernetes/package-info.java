/** Elections on the Lease objects of Kubernetes. Start with {@link io.mandate.store.kubernetes.KubernetesStore}. */
@NullMarked
package io.mandate.store.kubernetes;

import org.jspecify.annotations.NullMarked;
