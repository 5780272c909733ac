package io.mandate.keyspace.api;

import org.jspecify.annotations.Nullable;

/**
 * A command that changes users or roles, or turns authentication on or off. Its kind determines which of the other
 * components are used.
 *
 * @param passwordHash null for a user without a password
 */
public record AuthChange(
        Kind kind,
        String user,
        String role,
        @Nullable Bytes passwordHash,
        @Nullable Permission permission) implements Command {
    /** The order is part of the log's format. */
    public enum Kind {
        ENABLE,
        DISABLE,
        /** User, password. */
        ADD_USER,
        /** User. */
        DELETE_USER,
        /** User, password. */
        CHANGE_PASSWORD,
        /** User, role. */
        GRANT_ROLE,
        /** User, role. */
        REVOKE_ROLE,
        /** Role. */
        ADD_ROLE,
        /** Role. */
        DELETE_ROLE,
        /** Role, permission. */
        GRANT_PERMISSION,
        /** Role, the keys of the permission. */
        REVOKE_PERMISSION
    }

    /** A change without a password and a permission. */
    public static AuthChange of(Kind kind, String user, String role) {
        return new AuthChange(kind, user, role, null, null);
    }

    /** Whether users and roles take more memory afterwards. */
    public boolean adds() {
        return kind == Kind.ADD_USER
                || kind == Kind.ADD_ROLE
                || kind == Kind.GRANT_ROLE
                || kind == Kind.GRANT_PERMISSION;
    }

    @Override
    public <R> R accept(Handler<R> handler) {
        return handler.authChange(this);
    }

    /** Omits the password hash. */
    @Override
    public String toString() {
        return kind + "[user=" + user + ", role=" + role + ", " + permission + "]";
    }
}
