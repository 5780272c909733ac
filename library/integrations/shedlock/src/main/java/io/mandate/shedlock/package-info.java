/** A lock provider for ShedLock whose locks have fencing tokens. */
@NullMarked
package io.mandate.shedlock;

import org.jspecify.annotations.NullMarked;
