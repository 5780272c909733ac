package io.mandate.server.backup.etcd;

import com.google.protobuf.ByteString;
import io.mandate.etcdapi.Role;
import io.mandate.keyspace.api.AuthState;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.MalformedDataException;
import io.mandate.keyspace.api.Permission;
import io.mandate.keyspace.api.User;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the users, the roles and the authentication status of an etcd snapshot, from its buckets {@code auth},
 * {@code authRoles} and {@code authUsers}.
 */
final class EtcdAuth {
    private static final Bytes ON = Bytes.copyOf((byte) 1);

    private final Map<String, User> users = new HashMap<>();
    private final Map<String, List<Permission>> roles = new HashMap<>();
    private long revision = AuthState.INITIAL.revision();
    private boolean enabled;

    private EtcdAuth() {}

    static AuthState read(BoltBuckets buckets) throws IOException {
        EtcdAuth auth = new EtcdAuth();
        buckets.forEach("auth", auth::setting);
        buckets.forEach("authRoles", auth::role);
        buckets.forEach("authUsers", auth::user);
        User root = auth.users.get(AuthState.ROOT);
        if (auth.enabled && (root == null || !root.roles().contains(AuthState.ROOT))) {
            throw new MalformedDataException("authentication is enabled without a user root who has the role root");
        }
        return new AuthState(auth.revision, auth.enabled ? auth.version() : 0, auth.users, auth.roles);
    }

    /**
     * The version of the imported users and roles. It is also the version of each password, because etcd does not
     * record when a password was set.
     */
    private long version() {
        return AuthState.versionOf(revision, enabled);
    }

    private void setting(Bytes key, Bytes value) {
        String name = key.toString();
        if (name.equals("authEnabled") && (value.equals(ON) || value.equals(Bytes.ZERO))) {
            enabled = value.equals(ON);
        } else if (name.equals("authRevision") && value.size() == Long.BYTES) {
            revision = Math.max(revision, ByteBuffer.wrap(value.sharedArray()).getLong());
        } else {
            throw new UnknownContentException("the entry " + name + " of the bucket auth, or its value");
        }
    }

    private void role(Bytes key, Bytes record) {
        String label = "the role " + key;
        Role role = Records.parse(Role.parser(), record, label);
        within(roles.size() + 1, AuthState.NAMES_MAX, "roles");
        within(role.getKeyPermissionCount(), AuthState.GRANTS_MAX, "permissions of " + label);
        roles.put(
                name(key, role.getName(), label),
                role.getKeyPermissionList().stream()
                        .map(granted -> permission(granted, "a permission of " + label))
                        .sorted(Comparator.comparing(granted -> granted.keys().key()))
                        .toList());
    }

    private static Permission permission(io.mandate.etcdapi.Permission granted, String label) {
        Records.known(granted, label);
        KeyRange keys = new KeyRange(Records.bytes(granted.getKey()), Records.bytes(granted.getRangeEnd()));
        return switch (granted.getPermType()) {
            case READ -> new Permission(keys, true, false);
            case WRITE -> new Permission(keys, false, true);
            case READWRITE -> new Permission(keys, true, true);
            case UNRECOGNIZED ->
                throw new UnknownContentException("the type " + granted.getPermTypeValue() + " of " + label);
        };
    }

    private void user(Bytes key, Bytes record) {
        String label = "the user " + key;
        io.mandate.etcdapi.User user = Records.parse(io.mandate.etcdapi.User.parser(), record, label);
        within(users.size() + 1, AuthState.NAMES_MAX, "users");
        within(user.getRolesCount(), AuthState.GRANTS_MAX, "roles of " + label);
        for (String role : user.getRolesList()) {
            if (!role.equals(AuthState.ROOT) && !roles.containsKey(role)) {
                throw new MalformedDataException(label + " has the role " + Bytes.utf8(role) + ", which is missing");
            }
        }
        boolean noPassword =
                Records.known(user.getOptions(), "the options of " + label).getNoPassword();
        users.put(
                name(key, user.getName(), label),
                new User(noPassword ? null : Records.bytes(user.getPassword()), version(), user.getRolesList()));
    }

    private static String name(Bytes key, ByteString name, String label) {
        if (!Records.bytes(name).equals(key) || !name.isValidUtf8()) {
            throw new MalformedDataException(label + " has another name in its record, or one that is not UTF-8");
        }
        String text = name.toStringUtf8();
        within(text.length(), AuthState.NAME_CHARS_MAX, "characters in the name of " + label);
        return text;
    }

    private static void within(int count, int max, String things) {
        if (count > max) {
            throw new MalformedDataException("there are more " + things + " than the " + max + " that Mandate holds");
        }
    }
}
