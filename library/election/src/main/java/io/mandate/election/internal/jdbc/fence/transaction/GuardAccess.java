package io.mandate.election.internal.jdbc.fence.transaction;

import io.mandate.election.guard.Guard;
import java.sql.Connection;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Gives exactly-once jobs the {@link GuardedResource} within a {@code JdbcGuard}. Thread-safe. */
public final class GuardAccess {
    private static volatile @Nullable Function<Guard<Connection>, GuardedResource> installed;

    private GuardAccess() {}

    /** Called once, by the initialiser of {@code JdbcGuard}. */
    public static void install(Function<Guard<Connection>, GuardedResource> resourceOf) {
        installed = resourceOf;
    }

    public static GuardedResource resourceOf(Guard<Connection> jdbcGuard) {
        return Objects.requireNonNull(installed).apply(jdbcGuard);
    }
}
