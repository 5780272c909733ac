package io.mandate.verify.nemesis.cluster;

import io.mandate.fixtures.ExternalTool;
import io.mandate.verify.process.ReleasedBuild;
import io.mandate.verify.process.ServerBinary;

/** The server that a run tests. */
enum Subject {
    /** This build. */
    MANDATE,
    /** The latest release. */
    RELEASED,
    ETCD;

    ServerBinary binary() {
        return switch (this) {
            case MANDATE -> ServerBinary.mandate().withBothLayouts();
            case RELEASED -> ReleasedBuild.find().server();
            case ETCD -> ServerBinary.etcd(ExternalTool.ETCD.path());
        };
    }

    /** Only this build is an upgrade, and a program in Go does not ask the C library for the time. */
    boolean canSuffer(Fault fault) {
        return switch (fault) {
            case ROLLING_UPGRADE -> this == MANDATE;
            case CLOCK_JUMPS -> this != ETCD;
            default -> true;
        };
    }
}
