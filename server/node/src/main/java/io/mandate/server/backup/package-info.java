/** Backups of a whole store: their file, their schedule, and the new cluster that is made of one. */
@NullMarked
package io.mandate.server.backup;

import org.jspecify.annotations.NullMarked;
