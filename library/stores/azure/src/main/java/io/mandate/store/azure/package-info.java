/**
 * Elections on Azure Blob Storage: {@link io.mandate.store.azure.AzureBlobStore} is where to begin.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.store.azure;

import org.jspecify.annotations.NullMarked;
