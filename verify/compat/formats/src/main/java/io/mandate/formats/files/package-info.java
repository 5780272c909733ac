/** Directories as fixtures. */
@NullMarked
package io.mandate.formats.files;

import org.jspecify.annotations.NullMarked;
