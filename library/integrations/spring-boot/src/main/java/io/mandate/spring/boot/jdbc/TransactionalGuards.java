package io.mandate.spring.boot.jdbc;

/** Makes guards for the application's database, with the properties {@code mandate.guard.*}. Thread-safe. */
@FunctionalInterface
public interface TransactionalGuards {
    /**
     * The guard of a resource. Get it once, in a constructor: it may create its tables.
     *
     * @param resource names the data that one election protects, in 1 to 200 characters
     */
    TransactionalGuard of(String resource);
}
