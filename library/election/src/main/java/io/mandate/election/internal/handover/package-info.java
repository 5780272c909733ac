/** Decides which runs of a candidate's jobs may begin, and when the candidate gives up its term. Pure. */
@NullMarked
package io.mandate.election.internal.handover;

import org.jspecify.annotations.NullMarked;
