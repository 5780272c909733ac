package io.mandate.cli.auth;

import io.mandate.cli.client.StoreClient;
import io.mandate.cli.output.Fields;
import io.mandate.etcdapi.AuthDisableRequest;
import io.mandate.etcdapi.AuthEnableRequest;
import io.mandate.etcdapi.AuthGrpc;
import io.mandate.etcdapi.AuthStatusRequest;
import io.mandate.etcdapi.AuthStatusResponse;
import io.mandate.etcdapi.AuthUserGrantRoleRequest;
import io.mandate.etcdapi.AuthUserListRequest;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code mandate auth}. */
@Command(
        name = "auth",
        description = "Whether clients must be users: enable, disable, status.",
        mixinStandardHelpOptions = true,
        addMethodSubcommands = false,
        synopsisSubcommandLabel = "COMMAND")
public final class AuthCommand {
    @Command(
            name = "enable",
            description = "Serve users only. The user root must exist, and is given the role root.",
            mixinStandardHelpOptions = true)
    void enable(@Mixin AuthRequests store) {
        try (StoreClient client = store.connect(null)) {
            if (client.read(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance())
                    .getUsersList()
                    .contains("root")) {
                client.write(
                        AuthGrpc.getUserGrantRoleMethod(),
                        AuthUserGrantRoleRequest.newBuilder()
                                .setUser("root")
                                .setRole("root")
                                .build());
            }
            client.write(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
        }
        store.printNames("done", List.of("authentication enabled"));
    }

    @Command(
            name = "disable",
            description = "Let every client do everything. Users and roles stay.",
            mixinStandardHelpOptions = true)
    void disable(@Mixin AuthRequests store) {
        store.change(
                AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance(), "authentication disabled");
    }

    @Command(name = "status", description = "Print whether authentication is enabled.", mixinStandardHelpOptions = true)
    void status(@Mixin AuthRequests store) {
        AuthStatusResponse status = store.read(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance());
        store.output.print(List.of(
                new Fields().with("enabled", status.getEnabled()).withExact("revision", status.getAuthRevision())));
    }
}
