package io.mandate.cli.auth;

import io.mandate.cli.exit.SettingException;
import io.mandate.cli.output.Terminal;
import io.mandate.etcdapi.AuthGrpc;
import io.mandate.etcdapi.AuthUserAddRequest;
import io.mandate.etcdapi.AuthUserChangePasswordRequest;
import io.mandate.etcdapi.AuthUserDeleteRequest;
import io.mandate.etcdapi.AuthUserGetRequest;
import io.mandate.etcdapi.AuthUserGrantRoleRequest;
import io.mandate.etcdapi.AuthUserListRequest;
import io.mandate.etcdapi.AuthUserRevokeRoleRequest;
import io.mandate.etcdapi.UserAddOptions;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mandate user}. */
@Command(
        name = "user",
        description = "The users of a store, their passwords and roles.",
        mixinStandardHelpOptions = true,
        addMethodSubcommands = false,
        synopsisSubcommandLabel = "COMMAND")
public final class UserCommand {
    @Command(
            name = "add",
            description = "Add a user. The password is asked for, or is the first line of standard input.",
            mixinStandardHelpOptions = true)
    void add(
            @Mixin AuthRequests store,
            @Parameters(paramLabel = "USER", description = "The user.") String user,
            @Option(names = "--no-password", description = "The user is known by a certificate only.")
                    boolean noPassword) {
        if (user.isEmpty() || user.contains(":")) {
            throw new SettingException("USER must be a name without a colon; the password comes from standard input");
        }
        store.change(
                AuthGrpc.getUserAddMethod(),
                AuthUserAddRequest.newBuilder()
                        .setName(user)
                        .setPassword(noPassword ? "" : newPassword(user))
                        .setOptions(UserAddOptions.newBuilder().setNoPassword(noPassword))
                        .build(),
                "user " + user + " added");
    }

    @Command(
            name = "passwd",
            description = "Change a password, read as by 'add'. The user's tokens end.",
            mixinStandardHelpOptions = true)
    void passwd(@Mixin AuthRequests store, @Parameters(paramLabel = "USER", description = "The user.") String user) {
        store.change(
                AuthGrpc.getUserChangePasswordMethod(),
                AuthUserChangePasswordRequest.newBuilder()
                        .setName(user)
                        .setPassword(newPassword(user))
                        .build(),
                "password of " + user + " changed");
    }

    @Command(name = "delete", description = "Delete a user.", mixinStandardHelpOptions = true)
    void delete(@Mixin AuthRequests store, @Parameters(paramLabel = "USER", description = "The user.") String user) {
        store.change(
                AuthGrpc.getUserDeleteMethod(),
                AuthUserDeleteRequest.newBuilder().setName(user).build(),
                "user " + user + " deleted");
    }

    @Command(name = "list", description = "List the users.", mixinStandardHelpOptions = true)
    void list(@Mixin AuthRequests store) {
        store.printNames(
                "user",
                store.read(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance())
                        .getUsersList());
    }

    @Command(name = "get", description = "List a user's roles.", mixinStandardHelpOptions = true)
    void get(@Mixin AuthRequests store, @Parameters(paramLabel = "USER", description = "The user.") String user) {
        store.printNames(
                "role",
                store.read(
                                AuthGrpc.getUserGetMethod(),
                                AuthUserGetRequest.newBuilder().setName(user).build())
                        .getRolesList());
    }

    @Command(name = "grant-role", description = "Give a role to a user.", mixinStandardHelpOptions = true)
    void grantRole(
            @Mixin AuthRequests store,
            @Parameters(paramLabel = "USER", description = "The user.") String user,
            @Parameters(paramLabel = "ROLE", description = "The role.") String role) {
        store.change(
                AuthGrpc.getUserGrantRoleMethod(),
                AuthUserGrantRoleRequest.newBuilder()
                        .setUser(user)
                        .setRole(role)
                        .build(),
                "role " + role + " granted to " + user);
    }

    @Command(name = "revoke-role", description = "Take a role from a user.", mixinStandardHelpOptions = true)
    void revokeRole(
            @Mixin AuthRequests store,
            @Parameters(paramLabel = "USER", description = "The user.") String user,
            @Parameters(paramLabel = "ROLE", description = "The role.") String role) {
        store.change(
                AuthGrpc.getUserRevokeRoleMethod(),
                AuthUserRevokeRoleRequest.newBuilder()
                        .setName(user)
                        .setRole(role)
                        .build(),
                "role " + role + " revoked from " + user);
    }

    private static String newPassword(String user) {
        Optional<String> typed = Terminal.askPassword("New password of " + user);
        if (typed.isPresent() && !typed.equals(Terminal.askPassword("Once more"))) {
            throw new SettingException("the two passwords differ: run the command again");
        }
        return typed.or(() -> Optional.of(PipedPassword.read(System.in)))
                .filter(password -> !password.isEmpty())
                .orElseThrow(() ->
                        new SettingException("the new password is empty: type one, or send it to standard input"));
    }
}
