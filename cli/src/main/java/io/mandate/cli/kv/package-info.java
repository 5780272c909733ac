/** Commands for keys and leases. */
@NullMarked
package io.mandate.cli.kv;

import org.jspecify.annotations.NullMarked;
