package io.mandate.election.internal.jdbc.fence.transaction;

import io.mandate.election.Term;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.JdbcGuardOptions;
import io.mandate.election.internal.jdbc.fence.LockLanes;
import io.mandate.election.internal.jdbc.fence.ReadPoint;
import io.mandate.election.internal.jdbc.fence.postgres.PostgresKeyLock;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The fence of a lock in one transaction of the application. It sets no mark, so its user must see the rollbacks that
 * undo it. Confined to the transaction's thread.
 */
public final class LockFence {
    private final GuardedResource resource;
    private @Nullable LaterWrites later;

    /**
     * @param lane how many other transactions of the term are open in this database. A row stays locked until its
     *     transaction ends, so each of them needs its own
     */
    public LockFence(DataSource source, JdbcGuardOptions settings, Term term, int lane) {
        this.resource = new GuardedResource(
                source, settings.withResource(LockLanes.resourceOf(term.election(), lane)), PostgresKeyLock::new);
    }

    /**
     * Passes the fence, and returns whether another holder may have written since the reads.
     *
     * @param reads null if the answer is not needed
     */
    public boolean pass(Connection connection, Term term, @Nullable ReadPoint reads) throws SQLException {
        resource.prepare(term, connection);
        FenceTable table = FenceTable.of(connection, resource.schema, resource.options);
        later = reads == null ? null : new LaterWrites(reads, table);
        return resource.fence.advance(table, term, later);
    }

    public void committed() {
        if (later != null) {
            later.committed();
        }
    }
}
