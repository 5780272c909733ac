package io.mandate.spring.boot.internal.jpa;

import io.mandate.election.internal.shared.CallerWarning;

/**
 * Holds the warning that is logged when JPA entities were loaded before a guard's fence and cannot be refreshed, so
 * that they may lack the previous leader's last writes.
 */
final class StaleEntities {
    static final CallerWarning WARNING = new CallerWarning(
            StaleEntities.class,
            "entities-older-than-fence",
            "the fence cannot bring these data up to date, so they can lack writes of an earlier term",
            "load them after the fence, or give the entity a @Version");

    private StaleEntities() {}
}
