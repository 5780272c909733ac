package io.mandate.verify.process;

import io.mandate.fixtures.ExternalTool;

/** The servers under test. Most tests run against etcd too, which shows that they require nothing else. */
public final class TestedServer {
    private TestedServer() {}

    /** etcd's binary, which only tests tagged {@code servers} or {@code long} may ask for. */
    public static ServerBinary etcd() {
        return ServerBinary.etcd(ExternalTool.ETCD.path());
    }

    /** Mandate's server, from the classes that were just compiled, in both layouts of its threads. */
    public static ServerBinary mandate() {
        return ServerBinary.mandate().withBothLayouts();
    }

    public static ServerBinary of(ServerKind kind) {
        return kind == ServerKind.ETCD ? etcd() : mandate();
    }
}
