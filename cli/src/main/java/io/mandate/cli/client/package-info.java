/** How commands talk to a running store: endpoints, failover, timeouts and watches that resume. */
@NullMarked
package io.mandate.cli.client;

import org.jspecify.annotations.NullMarked;
