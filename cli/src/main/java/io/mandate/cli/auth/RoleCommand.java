package io.mandate.cli.auth;

import com.google.protobuf.ByteString;
import io.mandate.cli.client.Keys;
import io.mandate.cli.exit.SettingException;
import io.mandate.cli.output.Fields;
import io.mandate.etcdapi.AuthGrpc;
import io.mandate.etcdapi.AuthRoleAddRequest;
import io.mandate.etcdapi.AuthRoleDeleteRequest;
import io.mandate.etcdapi.AuthRoleGetRequest;
import io.mandate.etcdapi.AuthRoleGrantPermissionRequest;
import io.mandate.etcdapi.AuthRoleListRequest;
import io.mandate.etcdapi.AuthRoleRevokePermissionRequest;
import io.mandate.etcdapi.Permission;
import io.mandate.keyspace.api.Bytes;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mandate role}. */
@Command(
        name = "role",
        description = "The roles of a store, and which keys each may read and write.",
        mixinStandardHelpOptions = true,
        addMethodSubcommands = false,
        synopsisSubcommandLabel = "COMMAND")
public final class RoleCommand {
    @Command(name = "add", description = "Add a role without permissions.", mixinStandardHelpOptions = true)
    void add(
            @Mixin AuthRequests store,
            @Parameters(index = "0", paramLabel = "ROLE", description = "The role.") String role) {
        store.change(
                AuthGrpc.getRoleAddMethod(),
                AuthRoleAddRequest.newBuilder().setName(role).build(),
                "role " + role + " added");
    }

    @Command(name = "delete", description = "Delete a role; its users lose it.", mixinStandardHelpOptions = true)
    void delete(
            @Mixin AuthRequests store,
            @Parameters(index = "0", paramLabel = "ROLE", description = "The role.") String role) {
        store.change(
                AuthGrpc.getRoleDeleteMethod(),
                AuthRoleDeleteRequest.newBuilder().setRole(role).build(),
                "role " + role + " deleted");
    }

    @Command(name = "list", description = "List the roles.", mixinStandardHelpOptions = true)
    void list(@Mixin AuthRequests store) {
        store.printNames(
                "role",
                store.read(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance())
                        .getRolesList());
    }

    @Command(name = "get", description = "List a role's permissions.", mixinStandardHelpOptions = true)
    void get(
            @Mixin AuthRequests store,
            @Parameters(index = "0", paramLabel = "ROLE", description = "The role.") String role) {
        store.output.print(
                store
                        .read(
                                AuthGrpc.getRoleGetMethod(),
                                AuthRoleGetRequest.newBuilder().setRole(role).build())
                        .getPermList()
                        .stream()
                        .map(RoleCommand::describe)
                        .toList());
    }

    @Command(
            name = "grant-permission",
            description = "Let a role read or write a key, or a range of keys, in all groups.",
            mixinStandardHelpOptions = true)
    void grantPermission(
            @Mixin AuthRequests store,
            @Parameters(index = "0", paramLabel = "ROLE", description = "The role.") String role,
            @Parameters(index = "1", paramLabel = "ACCESS", description = "read, write or readwrite.") Access access,
            @Parameters(index = "2", paramLabel = "KEY", description = "The key, or the first one.") String key,
            @Parameters(index = "3", arity = "0..1", paramLabel = "END", description = "The first key after the range.")
                    @Nullable
                    String end,
            @Mixin Extent extent) {
        Keys.WireRange keys = extent.range(key, end);
        store.change(
                AuthGrpc.getRoleGrantPermissionMethod(),
                AuthRoleGrantPermissionRequest.newBuilder()
                        .setName(role)
                        .setPerm(Permission.newBuilder()
                                .setPermType(Permission.Type.valueOf(access.name()))
                                .setKey(keys.key())
                                .setRangeEnd(keys.rangeEnd()))
                        .build(),
                "permission granted to " + role);
    }

    @Command(
            name = "revoke-permission",
            description = "Take the permission for exactly these keys from a role.",
            mixinStandardHelpOptions = true)
    void revokePermission(
            @Mixin AuthRequests store,
            @Parameters(index = "0", paramLabel = "ROLE", description = "The role.") String role,
            @Parameters(index = "1", paramLabel = "KEY", description = "The key, or the first one.") String key,
            @Parameters(index = "2", arity = "0..1", paramLabel = "END", description = "The first key after the range.")
                    @Nullable
                    String end,
            @Mixin Extent extent) {
        Keys.WireRange keys = extent.range(key, end);
        store.change(
                AuthGrpc.getRoleRevokePermissionMethod(),
                AuthRoleRevokePermissionRequest.newBuilder()
                        .setRole(role)
                        .setKey(keys.key())
                        .setRangeEnd(keys.rangeEnd())
                        .build(),
                "permission revoked from " + role);
    }

    private static Fields describe(Permission permission) {
        return new Fields()
                .with("access", permission.getPermType().name().toLowerCase(Locale.ROOT))
                .with("key", Bytes.owning(permission.getKey().toByteArray()).toString())
                .with(
                        "end",
                        Bytes.owning(permission.getRangeEnd().toByteArray()).toString());
    }

    enum Access {
        READ,
        WRITE,
        READWRITE
    }

    /** The options that extend a permission from one key to a range of keys. */
    static final class Extent {
        @Option(names = "--prefix", description = "All keys that start with KEY.")
        private boolean prefix;

        @Option(names = "--from-key", description = "All keys from KEY on.")
        private boolean fromKey;

        Keys.WireRange range(String key, @Nullable String end) {
            if ((prefix && fromKey) || (end != null && (prefix || fromKey))) {
                throw new SettingException("END, --prefix and --from-key each say where the range ends: give one");
            }
            if (end == null && !fromKey) {
                return Keys.range(key, prefix);
            }
            return new Keys.WireRange(
                    ByteString.copyFromUtf8(key.isEmpty() ? "\0" : key),
                    ByteString.copyFromUtf8(end == null ? "\0" : end));
        }
    }
}
