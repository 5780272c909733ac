/**
 * An application with the libraries that teams commonly have, which runs with and without Mandate on its class path.
 */
@NullMarked
package example.stack;

import org.jspecify.annotations.NullMarked;
