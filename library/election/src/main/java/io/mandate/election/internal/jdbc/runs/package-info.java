/**
 * The hidden side of jobs that count exactly once. {@code JobRunner} begins a run, {@code RunUnits} the transactions of
 * its slot or pieces, and {@code RunBorrowing} its connections. {@code StatementRules} says what each statement on them
 * may do.
 */
@NullMarked
package io.mandate.election.internal.jdbc.runs;

import org.jspecify.annotations.NullMarked;
