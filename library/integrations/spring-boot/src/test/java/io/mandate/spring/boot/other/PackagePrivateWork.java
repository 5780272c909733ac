package io.mandate.spring.boot.other;

import io.mandate.spring.boot.LeaderOnly;

/** A proxy of a subclass in another package cannot override its method. */
public class PackagePrivateWork {
    @LeaderOnly
    void work() {}
}
