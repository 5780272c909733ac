package io.mandate.spring.boot.internal.jpa;

/** Selects in which cases a fence reloads the JPA entities that were loaded before the fence. */
public enum EntityRefresh {
    NEVER,
    /** Reloads the entities, unless it is certain that no other holder has written since they were loaded. */
    IF_IN_DOUBT,
    ALWAYS
}
