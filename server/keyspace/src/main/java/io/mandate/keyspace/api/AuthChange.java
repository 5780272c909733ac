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
    /** The kind of change. The order of the constants is part of the log's format. */
    public enum Kind {
        ENABLE,
        DISABLE,
        /** Uses {@code user} and {@code passwordHash}. */
        ADD_USER,
        /** Uses {@code user}. */
        DELETE_USER,
        /** Uses {@code user} and {@code passwordHash}. */
        CHANGE_PASSWORD,
        /** Uses {@code user} and {@code role}. */
        GRANT_ROLE,
        /** Uses {@code user} and {@code role}. */
        REVOKE_ROLE,
        /** Uses {@code role}. */
        ADD_ROLE,
        /** Uses {@code role}. */
        DELETE_ROLE,
        /** Uses {@code role} and {@code permission}. */
        GRANT_PERMISSION,
        /** Uses {@code role}, and only the key range of {@code permission}. */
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

    /** Omits the password hash. */
    @Override
    public String toString() {
        return kind + "[user=" + user + ", role=" + role + ", " + permission + "]";
    }
}
