/** What the scenarios of clusters and those of applications share. */
@NullMarked
package io.mandate.verify.nemesis.rig;

import org.jspecify.annotations.NullMarked;
