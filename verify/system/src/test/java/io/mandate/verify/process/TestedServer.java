package io.mandate.verify.process;

/** The servers under test. Most tests run against etcd too, which shows that they require nothing else. */
public final class TestedServer {
    private TestedServer() {}

    /** etcd's binary; without one, the test is skipped with a conspicuous line. */
    public static ServerBinary etcdOrSkip() {
        return ServerBinary.etcd(RequiredTool.orSkip(ExternalTool.ETCD));
    }

    /** Mandate's server, from the classes that were just compiled. */
    public static ServerBinary mandate() {
        return ServerBinary.mandate();
    }

    public static ServerBinary of(ServerKind kind) {
        return kind == ServerKind.ETCD ? etcdOrSkip() : mandate();
    }
}
