package io.mandate.outbox;

import io.mandate.outbox.internal.table.State;
import io.mandate.outbox.internal.table.Claim;
import io.mandate.outbox.internal.table.Table;
import io.mandate.outbox.internal.table.Sends;
import io.mandate.outbox.internal.table.Claims;
import io.mandate.outbox.internal.table.Outcomes;
import io.mandate.outbox.internal.table.Leases;
import io.mandate.outbox.internal.table.Reports;
import java.sql.Connection;
import io.mandate.election.guard.GuardedAction;
/**
 * The application's JSON library. In Spring Boot, it is the application's Jackson or Gson unless you declare a bean.
 *
 * @apiNote For applications.
 */
public interface Payloads {
    /** Returns the JSON of a payload. */
    String write(Object payload) throws Exception;

    /** Reads JSON as the class of a handler, or for {@code Object.class} as maps and lists. */
    <T> T read(String json, Class<T> type) throws Exception;
}
