/** Text files as people save them, for the command, the server and the adapters of stores. Not for users. */
@NullMarked
package io.mandate.text;

import org.jspecify.annotations.NullMarked;
