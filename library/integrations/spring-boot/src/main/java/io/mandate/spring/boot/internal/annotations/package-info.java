/** Reads Mandate's annotations, and tells to which methods they apply. */
@NullMarked
package io.mandate.spring.boot.internal.annotations;

import org.jspecify.annotations.NullMarked;
