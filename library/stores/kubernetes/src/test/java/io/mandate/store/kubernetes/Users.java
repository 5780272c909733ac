package io.mandate.store.kubernetes;

import io.mandate.fixtures.KubeApiServer;
import java.io.IOException;
import java.time.Duration;

/** How the users of an API server connect to it. */
final class Users {
    private Users() {}

    static KubernetesOptions options(KubeApiServer server, String user) throws IOException {
        return options(server, user, server.address().getPort());
    }

    /** @param entrance the port of the server, or of a proxy in front of it */
    static KubernetesOptions options(KubeApiServer server, String user, int entrance) throws IOException {
        return KubernetesOptions.of("https://127.0.0.1:" + entrance, "default")
                .withAuthority(server.authority())
                .withToken(() -> user)
                .withTimeout(Duration.ofSeconds(10));
    }
}
