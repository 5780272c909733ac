package io.mandate.spring.boot.internal.jdbc;

import io.mandate.election.Term;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The names in {@code @WithLock} under which a method has run without passing a fence. Other instances run that method
 * too. So for these locks, an unchanged fence does not prove that no other holder has written, and loaded JPA entities
 * must be refreshed anyway. Thread-safe.
 */
public final class UnfencedLocks {
    private static final Set<String> NAMES = ConcurrentHashMap.newKeySet();

    private UnfencedLocks() {}

    /** Adds a lock's name as the annotation gives it, without the key. The entry covers all keys of that lock. */
    public static void add(String name) {
        NAMES.add(name);
    }

    public static boolean include(Term term) {
        String lock = term.election();
        return NAMES.stream().anyMatch(name -> lock.equals(name) || lock.startsWith(name + "/"));
    }
}
