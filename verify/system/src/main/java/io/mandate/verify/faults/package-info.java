/** Faults in real clusters under load, and the checker of what the clients saw. */
@NullMarked
package io.mandate.verify.faults;

import org.jspecify.annotations.NullMarked;
