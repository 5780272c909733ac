package io.mandate.election.internal.jdbc.fence;

/**
 * The mark that a database session carries while a session-guarded job uses it. {@code SessionFence} explains its
 * purpose.
 *
 * @param key identifies the mark in its database: an advisory lock's number, a named lock's name, or a row's id
 * @param table the schema-qualified name of the fence table, as written in SQL
 * @param version the fence row's {@link FenceVersion}, as bits, when the session was admitted
 * @param schema the session's current schema when it was marked; empty if it had none
 */
public record SessionMark(String key, String table, long version, String schema) {}
