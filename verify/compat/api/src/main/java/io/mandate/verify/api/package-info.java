/**
 * Describes what the build on the class path offers to programs, and compares that with what a release offered.
 * {@link io.mandate.verify.api.Surface} lists the parts, and the module's README explains the baselines.
 */
@NullMarked
package io.mandate.verify.api;

import org.jspecify.annotations.NullMarked;
