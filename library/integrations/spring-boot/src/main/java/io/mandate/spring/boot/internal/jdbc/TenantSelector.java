package io.mandate.spring.boot.internal.jdbc;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A routing data source or a tenant resolver, with the key that it gave when a transaction began. It tells a thread
 * that has cleared its tenant from one that has chosen another.
 *
 * <p>Many selectors answer with a default such as "public" if no tenant is set. A new thread has set none, so its
 * answer is that default, whatever its name. That does not hold for a selector whose state all threads share. So the
 * new thread is asked when the transaction begins, and its answer counts only if it differs from the transaction's.
 *
 * @param key gives the current thread's key, or null if the selector has none or throws
 * @param unset the key of a thread that has chosen no tenant; null if there is none, or it is not known
 */
record TenantSelector(
        Supplier<@Nullable Object> key,
        @Nullable Object first,
        @Nullable Object unset) {
    /** How long a transaction waits for the new thread, which may need a lock that the job's thread holds. */
    private static final long ANSWER_SECONDS_MAX = 5;

    /** The known {@link #unset} key of each selector. It is kept, because a selector may log if it has no tenant. */
    private static final Map<Object, @Nullable Object> UNSET = Collections.synchronizedMap(new WeakHashMap<>());

    /** Reads a selector on the thread of a transaction that has just begun. */
    static TenantSelector of(Object selector, Supplier<@Nullable Object> key) {
        Object first = key.get();
        if (first != null && !UNSET.containsKey(selector)) {
            Object unset = onNewThread(key, first);
            if (!first.equals(unset)) {
                UNSET.put(selector, unset);
            }
        }
        return new TenantSelector(key, first, UNSET.get(selector));
    }

    /** Returns the key of a thread that inherits no thread-local, or the fallback if it does not answer in time. */
    private static @Nullable Object onNewThread(Supplier<@Nullable Object> key, Object fallback) {
        CompletableFuture<@Nullable Object> answer = new CompletableFuture<>();
        Thread thread = new Thread(null, () -> answer.complete(key.get()), "mandate-tenant", 0, false);
        thread.setDaemon(true);
        thread.start();
        return answer.completeOnTimeout(fallback, ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                .join();
    }

    /** Returns the current key if it names a tenant other than the first, and otherwise null. */
    @Nullable
    Object other() {
        Object now = key.get();
        return "".equals(now) || Objects.equals(now, first) || Objects.equals(now, unset) ? null : now;
    }

    boolean hasChanged() {
        return !Objects.equals(key.get(), first);
    }
}
