package io.mandate.spring.boot.internal;

import io.mandate.election.Term;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The names in {@code @WithLock} under which a method has run without passing a fence. Other instances run that method
 * too, so the fence does not show all writes under such a lock. Thread-safe.
 */
public final class UnfencedLocks {
    private static final Set<String> NAMES = ConcurrentHashMap.newKeySet();

    private UnfencedLocks() {}

    /** Adds the name in an annotation, which has no key. */
    public static void add(String name) {
        NAMES.add(name);
    }

    public static boolean include(Term term) {
        String lock = term.election();
        return NAMES.stream().anyMatch(name -> lock.equals(name) || lock.startsWith(name + "/"));
    }
}
