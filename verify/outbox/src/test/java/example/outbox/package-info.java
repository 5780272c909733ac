/** The outbox as an application uses it. */
@NullMarked
package example.outbox;

import org.jspecify.annotations.NullMarked;
