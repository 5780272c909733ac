package io.mandate.verify.nemesis.cluster;

import io.mandate.fixtures.ExternalTool;
import io.mandate.verify.process.ReleasedBuild;
import io.mandate.verify.process.ServerBinary;
import java.util.Locale;

/** The server that a run tests. */
enum Subject {
    /** This build. */
    MANDATE,
    /** The release from which the scenarios upgrade. */
    RELEASED,
    /** A node with faults that the scenarios must find. It has no monitoring address. */
    FAULTY,
    ETCD;

    String directory() {
        return name().toLowerCase(Locale.ROOT);
    }

    ServerBinary binary() {
        return switch (this) {
            case MANDATE -> ServerBinary.mandate().withBothLayouts();
            case RELEASED -> ReleasedBuild.find().server();
            case FAULTY -> ReleasedBuild.faulty("1230f2af").server();
            case ETCD -> ServerBinary.etcd(ExternalTool.ETCD.path());
        };
    }

    /** Only this build is an upgrade, and a program in Go does not ask the C library for the time. */
    boolean canSuffer(Fault fault) {
        return switch (fault) {
            case ROLLING_UPGRADE, DESCRIPTORS_EXHAUSTED -> this == MANDATE;
            case CLOCK_JUMPS -> this != ETCD;
            default -> true;
        };
    }
}
