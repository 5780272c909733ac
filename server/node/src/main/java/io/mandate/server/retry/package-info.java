/** The delays between the tries of something that keeps failing. */
@NullMarked
package io.mandate.server.retry;

import org.jspecify.annotations.NullMarked;
