package io.mandate.keyspace.state;

import io.mandate.keyspace.api.AuthState;
import io.mandate.keyspace.api.Permission;
import io.mandate.keyspace.api.User;
import java.util.List;
import java.util.Map;

/**
 * Estimates an upper bound for the heap that users and roles take, including their copy while a snapshot is written.
 */
final class AuthSize {
    /**
     * The heap size of a role or a permission, without names and keys. A user with its password hash counts twice this
     * size, and the grant of a role half of it.
     */
    private static final int ENTRY_BYTES = 160;

    /**
     * How many times each name and key is counted: once for the state itself, and three times for a snapshot's record
     * of it, whose buffer doubles as it grows.
     */
    private static final int COPIES = 4;

    private AuthSize() {}

    static long heapBytes(AuthState auth) {
        long bytes = 0;
        for (Map.Entry<String, User> user : auth.users().entrySet()) {
            bytes += 2 * ENTRY_BYTES + textBytes(user.getKey());
            for (String role : user.getValue().roles()) {
                bytes += ENTRY_BYTES / 2 + textBytes(role);
            }
        }
        for (Map.Entry<String, List<Permission>> role : auth.roles().entrySet()) {
            bytes += ENTRY_BYTES + textBytes(role.getKey());
            for (Permission permission : role.getValue()) {
                long keyBytes = (long) permission.keys().key().size()
                        + permission.keys().end().size();
                bytes += ENTRY_BYTES + COPIES * keyBytes;
            }
        }
        return bytes;
    }

    private static long textBytes(String text) {
        return (long) COPIES * Character.BYTES * text.length();
    }
}
