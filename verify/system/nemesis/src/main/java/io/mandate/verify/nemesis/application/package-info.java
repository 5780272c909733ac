/** Instances of an application that are paused, killed, cut off and skewed, and the checks of what they wrote. */
@NullMarked
package io.mandate.verify.nemesis.application;

import org.jspecify.annotations.NullMarked;
