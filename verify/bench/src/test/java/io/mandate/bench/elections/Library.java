package io.mandate.bench.elections;

import java.time.Duration;

/** An election library, with its defaults except for the time after which a dead leader is replaced. */
enum Library {
    MANDATE("Mandate") {
        @Override
        Host connect(String address) {
            return new MandateHost(address);
        }
    },
    CURATOR("Curator") {
        @Override
        Host connect(String address) {
            return new CuratorHost(address);
        }
    },
    SHEDLOCK("ShedLock") {
        @Override
        Host connect(String address) {
            return new ShedLockHost(address);
        }
    },
    FABRIC8("fabric8") {
        @Override
        Host connect(String address) {
            return new Fabric8Host();
        }
    };

    /** A leader that has been silent for so long is replaced. */
    static final Duration TTL = Duration.ofSeconds(5);

    final String title;

    Library(String title) {
        this.title = title;
    }

    /** @param address of a store, as {@link io.mandate.election.store.Stores} reads it */
    abstract Host connect(String address);
}
