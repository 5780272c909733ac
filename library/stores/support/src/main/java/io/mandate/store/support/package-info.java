/**
 * For adapters of stores that speak HTTP and JSON, without another dependency than the JDK.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.store.support;

import org.jspecify.annotations.NullMarked;
