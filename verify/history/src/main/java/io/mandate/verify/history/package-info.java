/** What the clients of a store saw: its file, and the two checkers that judge it. */
@NullMarked
package io.mandate.verify.history;

import org.jspecify.annotations.NullMarked;
