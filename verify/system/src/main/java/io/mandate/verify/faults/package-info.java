/** Real clusters under a load whose history is recorded, and faults that need no privileges. */
@NullMarked
package io.mandate.verify.faults;

import org.jspecify.annotations.NullMarked;
