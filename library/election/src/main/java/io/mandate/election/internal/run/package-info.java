/** For which run or call a thread works: its terms, its guards, and what of them a task or a coroutine gets. */
@NullMarked
package io.mandate.election.internal.run;

import org.jspecify.annotations.NullMarked;
