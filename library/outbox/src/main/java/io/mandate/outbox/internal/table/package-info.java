/** The outbox's table, and every statement on it. */
@NullMarked
package io.mandate.outbox.internal.table;

import org.jspecify.annotations.NullMarked;
