package io.mandate.spring.boot.jdbc;

/** When a fence reads the JPA entities again that were loaded before it. */
enum EntityRefresh {
    NEVER,
    /** Unless it is certain that no other holder has written since they were loaded. */
    IF_IN_DOUBT,
    ALWAYS
}
