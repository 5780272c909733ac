/** The environment variables and the locale of the caller, which the launcher may have changed. */
@NullMarked
package io.mandate.cli.environment;

import org.jspecify.annotations.NullMarked;
