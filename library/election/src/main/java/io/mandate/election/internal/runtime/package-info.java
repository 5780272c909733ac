/** What is behind a {@link io.mandate.election.ElectionRuntime}, for workloads and for the test kit. */
@NullMarked
package io.mandate.election.internal.runtime;

import org.jspecify.annotations.NullMarked;
