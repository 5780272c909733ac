package io.mandate.bench.elections;

import io.mandate.bench.guards.StuckWriter;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Does what a {@link StuckWriter} does, with the same arguments, under a lock of ShedLock and so without a guard. */
final class ShedLockWriter {
    private static final int TRIES_PER_TTL = 3;

    private ShedLockWriter() {}

    public static void main(String[] arguments) throws Exception {
        String name = arguments[1];
        Duration ttl = Duration.ofMillis(Long.parseLong(arguments[2]));
        try (Host host = new ShedLockHost(arguments[0], ttl, ttl.dividedBy(TRIES_PER_TTL));
                Connection connection = DriverManager.getConnection(arguments[0])) {
            CompletableFuture<Long> began = new CompletableFuture<>();
            host.campaign(name, () -> began.complete(System.nanoTime()));
            StuckWriter.report("joined");
            long beganNanos = began.get();
            StuckWriter.count(connection, name);
            StuckWriter.report("committed");
            System.out.println("began " + beganNanos);
            connection.setAutoCommit(false);
            StuckWriter.count(connection, name);
            StuckWriter.report("inside");
            Thread.currentThread().join();
        }
    }
}
