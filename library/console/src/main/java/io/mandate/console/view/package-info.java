/**
 * Builds the web console's JSON views of elections, partitions and jobs from the keys of any store. Views are small, so
 * each is sent whole. This package is not public API.
 */
@NullMarked
package io.mandate.console.view;

import org.jspecify.annotations.NullMarked;
