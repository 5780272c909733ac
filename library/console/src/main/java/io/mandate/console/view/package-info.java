/**
 * The views of elections, partitions and jobs in the keys of any store. Views are small and are sent whole. This is no
 * API for applications.
 */
@NullMarked
package io.mandate.console.view;

import org.jspecify.annotations.NullMarked;
