/** What the commands share: options and their checks, exit codes, logging, the terminal. */
@NullMarked
package io.mandate.cli.support;

import org.jspecify.annotations.NullMarked;
