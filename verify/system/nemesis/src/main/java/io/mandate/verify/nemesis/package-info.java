/** The long runs with real processes and real faults, and their report: see docs/internals/nemesis.md. */
@NullMarked
package io.mandate.verify.nemesis;

import org.jspecify.annotations.NullMarked;
