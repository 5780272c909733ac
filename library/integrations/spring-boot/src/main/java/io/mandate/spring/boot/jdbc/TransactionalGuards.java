package io.mandate.spring.boot.jdbc;

/** Makes guards for the application's database, with the properties {@code mandate.guard.*}. Thread-safe. */
@FunctionalInterface
public interface TransactionalGuards {
    /**
     * The guard of a resource. It costs no request, so a transaction can get one for the key of its lock.
     *
     * @param resource names the data that one election protects, in 1 to 200 characters
     */
    TransactionalGuard of(String resource);
}
