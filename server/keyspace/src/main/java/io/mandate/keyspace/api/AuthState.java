package io.mandate.keyspace.api;

import java.util.List;
import java.util.Map;

/**
 * The users and roles of a store, and whether authentication is enabled. They are stored in Raft group 0 and apply to
 * all groups.
 *
 * @param revision etcd's auth revision: it starts at 1, and grows by one with each change except the enabling of
 *     authentication
 * @param enabledVersion the {@link #version} since which authentication is enabled; 0 if it is not
 * @param roles the permissions of each role, sorted by the first keys of their ranges
 */
public record AuthState(
        long revision, long enabledVersion, Map<String, User> users, Map<String, List<Permission>> roles) {
    /** The role that may do everything, and the user who must have it. */
    public static final String ROOT = "root";

    /** The state of a new store: no users, no roles, and authentication disabled. */
    public static final AuthState INITIAL = new AuthState(1, 0, Map.of(), Map.of());

    /**
     * The maximum number of users, and separately of roles. Each change copies their tables, which takes about a
     * millisecond at this size.
     */
    public static final int NAMES_MAX = 10_000;

    /** The most roles of a user, and the most permissions of a role. */
    public static final int GRANTS_MAX = 1_000;

    /** The longest name of a user or a role. */
    public static final int NAME_CHARS_MAX = 256;

    public AuthState {
        users = Map.copyOf(users);
        roles = Map.copyOf(roles);
    }

    public boolean isEnabled() {
        return enabledVersion != 0;
    }

    /**
     * Returns a positive number that grows with every change. Unlike {@code revision}, it also grows when
     * authentication is enabled.
     */
    public long version() {
        return versionOf(revision, isEnabled());
    }

    /** Returns the {@link #version} for an auth revision, with authentication enabled or disabled. */
    public static long versionOf(long revision, boolean enabled) {
        return 2 * revision + (enabled ? 1 : 0);
    }
}
