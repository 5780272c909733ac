/** The checks of {@code mandate server --dry-run} that go beyond reading the settings. They bind and write nothing. */
@NullMarked
package io.mandate.cli.dryrun;

import org.jspecify.annotations.NullMarked;
