/**
 * Elections on Amazon S3, experimental: {@link io.mandate.store.s3.S3Store} is where to begin.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.store.s3;

import org.jspecify.annotations.NullMarked;
