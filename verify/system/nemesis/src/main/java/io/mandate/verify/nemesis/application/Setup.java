package io.mandate.verify.nemesis.application;

import io.mandate.verify.nemesis.worker.Ledgers;
import io.mandate.verify.nemesis.worker.Worker.Library;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** A library on a store. */
enum Setup {
    MANDATE(Library.MANDATE, StoreKind.MANDATE),
    ETCD(Library.MANDATE, StoreKind.ETCD),
    POSTGRESQL(Library.MANDATE, StoreKind.POSTGRESQL),
    ZOOKEEPER(Library.MANDATE, StoreKind.ZOOKEEPER),
    MANDATE_EARLY(Library.MANDATE_WITH_EARLY_TAKE_OVER, StoreKind.MANDATE),
    POSTGRESQL_EARLY(Library.MANDATE_WITH_EARLY_TAKE_OVER, StoreKind.POSTGRESQL),
    UNGUARDED(Library.MANDATE_WITHOUT_GUARDS, StoreKind.MANDATE),
    CURATOR(Library.CURATOR, StoreKind.ZOOKEEPER),
    SHEDLOCK(Library.SHEDLOCK, StoreKind.POSTGRESQL),
    FABRIC8(Library.FABRIC8, StoreKind.KUBERNETES);

    final Library library;
    final StoreKind store;

    Setup(Library library, StoreKind store) {
        this.library = library;
        this.store = store;
    }

    static Setup named(String name) {
        return valueOf(name.replace(Build.SUFFIX, "").toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    boolean isGuarded() {
        return library == Library.MANDATE || takesOverEarly();
    }

    boolean takesOverEarly() {
        return library == Library.MANDATE_WITH_EARLY_TAKE_OVER;
    }

    List<String> resources() {
        List<String> resources = new ArrayList<>(List.of(Ledgers.TABLE, Ledgers.FILE));
        if (isGuarded()) {
            resources.addAll(List.of(Ledgers.LOCK, Ledgers.SLOTS, Ledgers.RUNS));
            IntStream.range(0, Ledgers.PARTITIONS).forEach(index -> resources.add(Ledgers.PARTITION + index));
        }
        return resources;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
