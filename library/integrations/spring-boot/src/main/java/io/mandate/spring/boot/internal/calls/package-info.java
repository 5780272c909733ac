/**
 * Admits a call to a term or a lock, and keeps the admission until the call's result and its transaction have ended.
 */
@NullMarked
package io.mandate.spring.boot.internal.calls;

import org.jspecify.annotations.NullMarked;
