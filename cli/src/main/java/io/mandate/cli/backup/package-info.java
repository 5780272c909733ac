/** Commands that save, inspect and restore a backup, or copy one store to another. */
@NullMarked
package io.mandate.cli.backup;

import org.jspecify.annotations.NullMarked;
