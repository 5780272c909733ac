package io.mandate.outbox;

import io.mandate.outbox.internal.table.Claims;
import io.mandate.outbox.internal.table.Leases;
import io.mandate.outbox.internal.table.Outcomes;
import io.mandate.outbox.internal.table.Sends;
import io.mandate.outbox.internal.table.Table;
import java.sql.SQLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the classes of one outbox share. */
record Parts(
        Table table,
        Sends sends,
        Claims claims,
        Outcomes outcomes,
        Leases leases,
        PayloadText payloads,
        OutboxTransactions transactions,
        ClassLoader loader) {
    /** All events have one logger, which an application can set by a public name. */
    static final Logger LOG = LoggerFactory.getLogger("io.mandate.outbox.Outbox");

    /** Runs statements for a caller of the API. */
    <T> T ask(Table.Work<T> work) {
        try {
            return table.use(work);
        } catch (SQLException failure) {
            throw OutboxException.of("the outbox cannot use its table", failure);
        }
    }
}
