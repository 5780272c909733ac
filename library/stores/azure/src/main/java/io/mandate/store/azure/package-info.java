/** Elections on Azure Blob Storage. Start with {@link io.mandate.store.azure.AzureBlobStore}. */
@NullMarked
package io.mandate.store.azure;

import org.jspecify.annotations.NullMarked;
