/** Guards the methods that have ShedLock's {@code @SchedulerLock}. */
@NullMarked
package io.mandate.spring.boot.internal.shedlock;

import org.jspecify.annotations.NullMarked;
