/**
 * Draws the modules and packages of the project, for {@code docs/internals/structure.md}. It is in the last module of
 * the build, whose class path has all others.
 */
@NullMarked
package io.mandate.structure;

import org.jspecify.annotations.NullMarked;
