/** Servers whose content can be saved in a file and loaded from it. */
@NullMarked
package io.mandate.formats.stores;

import org.jspecify.annotations.NullMarked;
