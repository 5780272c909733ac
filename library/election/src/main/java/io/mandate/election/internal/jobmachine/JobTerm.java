package io.mandate.election.internal.jobmachine;

import io.mandate.election.internal.TermOrigin;

/** A term, as far as jobs depend on it. */
public record JobTerm(String candidate, long token, TermOrigin origin) {}
