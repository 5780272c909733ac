package io.mandate.bench.elections;

import java.time.Duration;

/** An election library, with its defaults except for the time after which a dead leader is replaced. */
enum Library {
    MANDATE("Mandate"),
    EARLY("Mandate with early take-over"),
    CURATOR("Curator"),
    SHEDLOCK("ShedLock"),
    FABRIC8("fabric8"),
    JETCD("jetcd"),
    ADVISORY_LOCK("advisory lock");

    final String title;

    Library(String title) {
        this.title = title;
    }

    /**
     * Connects a host.
     *
     * @param address of a store, as {@link io.mandate.election.store.Stores} reads it
     * @param ttl a leader that has been silent for so long is replaced
     */
    Host connect(String address, Duration ttl) {
        return switch (this) {
            case MANDATE, EARLY -> new MandateHost(address, ttl, this == EARLY);
            case CURATOR -> new CuratorHost(address, ttl);
            case SHEDLOCK -> new ShedLockHost(address, ttl);
            case FABRIC8 -> new Fabric8Host(ttl);
            case JETCD -> new JetcdHost(address, ttl);
            case ADVISORY_LOCK -> new AdvisoryLockHost(address);
        };
    }
}
