package io.mandate.spring.boot.jdbc;

/**
 * A bean that creates guards for the application's database, configured by the {@code mandate.guard.*} properties. It
 * is thread-safe.
 *
 * @apiNote For applications.
 */
@FunctionalInterface
public interface TransactionalGuards {
    /**
     * Returns a guard for a resource. Once the guards' tables exist, this method does not access the database, so a
     * transaction can call it for each key of a lock. With a routing data source, a call outside a transaction checks
     * the tables each time.
     *
     * @param resource the name of the data that one election protects, of 1 to 200 characters
     */
    TransactionalGuard of(String resource);
}
