/**
 * The election library's store on the Lease objects of a Kubernetes API server.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.store.kubernetes;

import org.jspecify.annotations.NullMarked;
