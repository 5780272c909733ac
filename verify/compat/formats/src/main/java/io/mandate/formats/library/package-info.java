/** What elections, schedules, workloads, locks and guards store. */
@NullMarked
package io.mandate.formats.library;

import org.jspecify.annotations.NullMarked;
