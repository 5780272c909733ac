/** A POSIX file system in memory, whose users a simulation can stop between any two calls. */
@NullMarked
package io.mandate.verify.simulation.disk;

import org.jspecify.annotations.NullMarked;
