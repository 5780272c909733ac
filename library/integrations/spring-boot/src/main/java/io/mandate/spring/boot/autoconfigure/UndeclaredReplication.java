package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.store.jdbc.Replication;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** Fails the startup if the store refuses a server of MySQL whose replication is not declared, and no job would run. */
final class UndeclaredReplication {
    private static final List<String> DRIVERS = List.of("com.mysql.cj.jdbc.Driver", "org.mariadb.jdbc.Driver");

    /** A database that takes longer is down, and the application may start without it. */
    private static final long ANSWER_SECONDS_MAX = 5;

    private UndeclaredReplication() {}

    static void refuse(LeaseStore store, StoreProperties properties, @Nullable ClassLoader classes) {
        if (properties.jdbc().replication() != Replication.UNDECLARED
                || DRIVERS.stream().noneMatch(driver -> ClassUtils.isPresent(driver, classes))) {
            return;
        }
        Throwable failure = store.read("mandate/replication")
                .toCompletableFuture()
                .orTimeout(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                .handle((entry, thrown) -> thrown)
                .join();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof StoreException refused
                    && String.valueOf(refused.getMessage()).contains(Replication.DECLARATION)) {
                store.close();
                throw refused;
            }
        }
    }
}
