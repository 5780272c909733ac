package io.mandate.spring.boot.internal.jpa;

import io.mandate.election.spi.jdbc.CallerWarning;
/** The warning about entities that were loaded before a fence and cannot be read again after it. */
final class StaleEntities {
    static final CallerWarning WARNING = new CallerWarning(
            StaleEntities.class,
            "entities-older-than-fence",
            "the fence cannot bring these data up to date, so they can lack writes of an earlier term",
            "load them after the fence, or give the entity a @Version");

    private StaleEntities() {}
}
