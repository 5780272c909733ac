package io.mandate.keyspace.api;

import java.util.List;
import java.util.Map;

/**
 * The users and roles of a store, and whether authentication is enabled. They are stored in Raft group 0 and apply to
 * all groups.
 *
 * @param revision etcd's auth revision: from 1, and one more with each change but enabling
 * @param enabledVersion the {@link #version} since which authentication is enabled; 0 if it is not
 * @param roles the permissions of each, in the order of their first keys
 */
public record AuthState(
        long revision, long enabledVersion, Map<String, User> users, Map<String, List<Permission>> roles) {
    /** The role that may do everything, and the user who must have it. */
    public static final String ROOT = "root";

    /** The state of a new store: no users, no roles, and authentication disabled. */
    public static final AuthState INITIAL = new AuthState(1, 0, Map.of(), Map.of());

    /** The most users, and the most roles: a change copies their tables, which then takes about a millisecond. */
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

    /** Grows with every change, also with enabling. Above 0. */
    public long version() {
        return versionOf(revision, isEnabled());
    }

    /** The {@link #version} at a revision. */
    public static long versionOf(long revision, boolean enabled) {
        return 2 * revision + (enabled ? 1 : 0);
    }
}
