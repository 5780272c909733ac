/** Real clusters under seeded faults of their networks, processes, disks and clocks. Needs root on Linux. */
@NullMarked
package io.mandate.verify.nemesis;

import org.jspecify.annotations.NullMarked;
