/**
 * Text files as people save them, for the command and the adapters of stores. Not for users. The package knows nothing
 * of elections; it is in this module because every reader of secrets depends on the module.
 */
@NullMarked
package io.mandate.text;

import org.jspecify.annotations.NullMarked;
