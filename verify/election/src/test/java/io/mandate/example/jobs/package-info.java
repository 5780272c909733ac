/** The worked example of docs/library/partitions.md: a queue of jobs, sharded over the members of a workload. */
@NullMarked
package io.mandate.example.jobs;

import org.jspecify.annotations.NullMarked;
