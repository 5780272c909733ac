package io.mandate.verify.nemesis.cluster;

import io.mandate.fixtures.ExternalTool;
import io.mandate.verify.process.ReleasedBuild;
import io.mandate.verify.process.ServerBinary;
import java.util.List;
import java.util.Locale;

/** The server that a run tests. */
enum Subject {
    /** This build. */
    MANDATE,
    /** The latest release in large plans, and otherwise the one that {@code RELEASED_MANDATE_HOME} names. */
    RELEASED,
    ETCD;

    String directory() {
        return name().toLowerCase(Locale.ROOT);
    }

    ServerBinary binary(Size size) {
        return switch (this) {
            case MANDATE -> ServerBinary.mandate().withBothLayouts();
            case RELEASED -> (size == Size.LARGE ? latestRelease() : ReleasedBuild.find()).server();
            case ETCD -> ServerBinary.etcd(ExternalTool.ETCD.path());
        };
    }

    private static ReleasedBuild latestRelease() {
        List<ReleasedBuild> releases = ReleasedBuild.all();
        return releases.get(releases.size() - 1);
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
