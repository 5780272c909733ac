/** Measures etcd and Mandate side by side. */
@NullMarked
package io.mandate.bench;

import org.jspecify.annotations.NullMarked;
