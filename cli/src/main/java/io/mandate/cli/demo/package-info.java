/**
 * The options of {@code mandate demo} and of the processes that it starts. The scenes are in {@code io.mandate.demo}.
 */
@NullMarked
package io.mandate.cli.demo;

import org.jspecify.annotations.NullMarked;
