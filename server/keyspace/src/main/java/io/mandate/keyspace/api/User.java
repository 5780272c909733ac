package io.mandate.keyspace.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A user of the store.
 *
 * @param passwordHash in bcrypt's form; null for a user who is known by a certificate only
 * @param passwordVersion the {@linkplain AuthState#version version} since which the user has this password: tokens from
 *     before are invalid
 * @param roles the names of the user's roles, which are kept sorted
 */
public record User(@Nullable Bytes passwordHash, long passwordVersion, List<String> roles) {
    public User {
        roles = roles.stream().sorted().toList();
    }

    public User withRoles(List<String> newRoles) {
        return new User(passwordHash, passwordVersion, newRoles);
    }

    /** Omits the password hash. */
    @Override
    public String toString() {
        return "User" + roles;
    }
}
