package io.mandate.keyspace.state;

import io.mandate.keyspace.api.AuthChange;
import io.mandate.keyspace.api.AuthState;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.Outcome.Refused.Reason;
import io.mandate.keyspace.api.Permission;
import io.mandate.keyspace.api.User;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A mutable copy of the users and roles, to which one {@link AuthChange} is applied to get the next {@link AuthState}.
 * Each operation returns the reason for refusing the change, or null on success. The checks and their order are etcd's.
 */
final class AuthDraft {
    private final Map<String, User> users;
    private final Map<String, List<Permission>> roles;
    private final boolean enabled;
    private long revision;
    private long enabledVersion;

    AuthDraft(AuthState before) {
        this.users = new LinkedHashMap<>(before.users());
        this.roles = new LinkedHashMap<>(before.roles());
        this.enabled = before.isEnabled();
        this.revision = before.revision();
        this.enabledVersion = before.enabledVersion();
    }

    @Nullable
    Reason apply(AuthChange change) {
        return switch (change.kind()) {
            case ENABLE -> enable();
            case DISABLE -> disable();
            case ADD_USER -> addUser(change.user(), change.passwordHash());
            case DELETE_USER -> deleteUser(change.user());
            case CHANGE_PASSWORD -> changePassword(change.user(), change.passwordHash());
            case GRANT_ROLE -> grantRole(change.user(), change.role());
            case REVOKE_ROLE -> revokeRole(change.user(), change.role());
            case ADD_ROLE -> addRole(change.role());
            case DELETE_ROLE -> deleteRole(change.role());
            case GRANT_PERMISSION ->
                change.permission() == null ? Reason.PERMISSION_NOT_GIVEN : grant(change.role(), change.permission());
            case REVOKE_PERMISSION ->
                change.permission() == null
                        ? Reason.PERMISSION_NOT_GIVEN
                        : revoke(change.role(), change.permission().keys());
        };
    }

    /** The state after a change that was not refused. */
    AuthState result() {
        return new AuthState(revision, enabledVersion, users, roles);
    }

    private @Nullable Reason changed() {
        revision++;
        return null;
    }

    private long nextVersion() {
        return AuthState.versionOf(revision + 1, enabled);
    }

    private @Nullable Reason enable() {
        User root = users.get(AuthState.ROOT);
        if (root == null) {
            return Reason.NO_ROOT_USER;
        }
        if (!root.roles().contains(AuthState.ROOT)) {
            return Reason.NO_ROOT_ROLE;
        }
        if (!enabled) {
            enabledVersion = AuthState.versionOf(revision, true);
        }
        return null;
    }

    private @Nullable Reason disable() {
        enabledVersion = 0;
        return enabled ? changed() : null;
    }

    private @Nullable Reason addUser(String name, @Nullable Bytes passwordHash) {
        if (name.isEmpty()) {
            return Reason.USER_NAME_EMPTY;
        }
        return users.containsKey(name)
                ? Reason.USER_EXISTS
                : add(users, name, new User(passwordHash, nextVersion(), List.of()));
    }

    private <T> @Nullable Reason add(Map<String, T> table, String name, T value) {
        if (table.size() >= AuthState.NAMES_MAX || name.length() > AuthState.NAME_CHARS_MAX) {
            return Reason.AUTH_LIMIT;
        }
        table.put(name, value);
        return changed();
    }

    private @Nullable Reason deleteUser(String name) {
        if (enabled && name.equals(AuthState.ROOT)) {
            return Reason.INVALID_AUTH_CHANGE;
        }
        return users.remove(name) == null ? Reason.USER_NOT_FOUND : changed();
    }

    /** Changes a user's password. A user that was created without a password does not get one. */
    private @Nullable Reason changePassword(String name, @Nullable Bytes passwordHash) {
        User user = users.get(name);
        if (user == null) {
            return Reason.USER_NOT_FOUND;
        }
        users.put(name, new User(user.passwordHash() == null ? null : passwordHash, nextVersion(), user.roles()));
        return changed();
    }

    private @Nullable Reason grantRole(String name, String role) {
        User user = users.get(name);
        if (user == null) {
            return Reason.USER_NOT_FOUND;
        }
        if (!role.equals(AuthState.ROOT) && !roles.containsKey(role)) {
            return Reason.ROLE_NOT_FOUND;
        }
        if (user.roles().contains(role)) {
            return null;
        }
        if (user.roles().size() >= AuthState.GRANTS_MAX) {
            return Reason.AUTH_LIMIT;
        }
        users.put(
                name,
                user.withRoles(
                        Stream.concat(user.roles().stream(), Stream.of(role)).toList()));
        return changed();
    }

    private @Nullable Reason revokeRole(String name, String role) {
        if (enabled && name.equals(AuthState.ROOT) && role.equals(AuthState.ROOT)) {
            return Reason.INVALID_AUTH_CHANGE;
        }
        User user = users.get(name);
        if (user == null) {
            return Reason.USER_NOT_FOUND;
        }
        if (!user.roles().contains(role)) {
            return Reason.ROLE_NOT_GRANTED;
        }
        users.put(name, without(user, role));
        return changed();
    }

    private static User without(User user, String role) {
        return user.roles().contains(role)
                ? user.withRoles(user.roles().stream()
                        .filter(granted -> !granted.equals(role))
                        .toList())
                : user;
    }

    private @Nullable Reason addRole(String name) {
        if (name.isEmpty()) {
            return Reason.ROLE_NAME_EMPTY;
        }
        return roles.containsKey(name) ? Reason.ROLE_EXISTS : add(roles, name, List.of());
    }

    private @Nullable Reason deleteRole(String role) {
        if (enabled && role.equals(AuthState.ROOT)) {
            return Reason.INVALID_AUTH_CHANGE;
        }
        if (roles.remove(role) == null) {
            return Reason.ROLE_NOT_FOUND;
        }
        users.replaceAll((name, user) -> without(user, role));
        return changed();
    }

    /** Replaces the permission for the same range, if there is one. */
    private @Nullable Reason grant(String role, Permission permission) {
        if (permission.keys().key().isEmpty()
                || permission.keys().isEmpty()
                || !(permission.reads() || permission.writes())) {
            return Reason.INVALID_AUTH_CHANGE;
        }
        List<Permission> present = roles.get(role);
        if (present == null) {
            return Reason.ROLE_NOT_FOUND;
        }
        Map<KeyRange, Permission> byRange = new LinkedHashMap<>();
        present.forEach(granted -> byRange.put(granted.keys(), granted));
        byRange.put(permission.keys(), permission);
        if (byRange.size() > AuthState.GRANTS_MAX) {
            return Reason.AUTH_LIMIT;
        }
        roles.put(
                role,
                byRange.values().stream()
                        .sorted(Comparator.comparing(granted -> granted.keys().key()))
                        .toList());
        return changed();
    }

    private @Nullable Reason revoke(String role, KeyRange keys) {
        List<Permission> present = roles.get(role);
        if (present == null) {
            return Reason.ROLE_NOT_FOUND;
        }
        List<Permission> rest =
                present.stream().filter(granted -> !granted.keys().equals(keys)).toList();
        roles.put(role, rest);
        return rest.size() == present.size() ? Reason.PERMISSION_NOT_GRANTED : changed();
    }
}
