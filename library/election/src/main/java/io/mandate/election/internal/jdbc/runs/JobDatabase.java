package io.mandate.election.internal.jdbc.runs;

import io.mandate.election.internal.jdbc.fence.transaction.GuardedResource;
import io.mandate.election.internal.jdbc.fence.transaction.Lanes;
import io.mandate.election.internal.jdbc.sql.Recent;
import io.mandate.election.internal.shared.Callers;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import java.util.BitSet;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * What all runs of an exactly-once job know about its database, and about the other databases that it writes to.
 * Thread-safe.
 */
public final class JobDatabase {
    private static final int REMEMBERED_MAX = 256;

    final WatchedDataSource dataSource;

    /**
     * Returns null unless the application has chosen another tenant within the open slot or piece, and otherwise a text
     * that names both tenants.
     */
    final Supplier<@Nullable String> otherTenant;

    /** The framework's limit of the turns at the pool; 0 if it has none. */
    final int transactionsMax;

    final Predecessors predecessors;

    /** For {@link RunLanes} alone. */
    final BitSet lanesOfTasks = new BitSet();

    private final GuardedResource resource;
    private final boolean createsTables;
    private final Lanes lanes;
    private final Recent<DataSource, Lanes> lanesElsewhere = new Recent<>(REMEMBERED_MAX);
    private final Recent<String, Boolean> statementsForIds = new Recent<>(REMEMBERED_MAX);

    public JobDatabase(
            WatchedDataSource dataSource,
            GuardedResource resource,
            boolean createsTables,
            Supplier<@Nullable String> otherTenant,
            int transactionsMax) {
        this.transactionsMax = transactionsMax;
        this.dataSource = dataSource;
        this.resource = resource;
        this.createsTables = createsTables;
        this.predecessors = new Predecessors(dataSource, resource.options());
        this.lanes = new Lanes(resource, createsTables, predecessors::end);
        this.otherTenant = otherTenant;
    }

    public JobDatabase withResource(String name) {
        GuardedResource other =
                new GuardedResource(resource.dataSource(), resource.options().withResource(name));
        return new JobDatabase(dataSource, other, createsTables, otherTenant, transactionsMax);
    }

    /**
     * Whether a data source is the job's own. It asks the watched data source for its target each time, because that
     * target changes when the data source's scope is refreshed.
     */
    boolean isOwn(DataSource source) {
        return source == dataSource.unwatched();
    }

    Lanes lanesOf(DataSource source) {
        return isOwn(source) ? lanes : lanesElsewhere.computeIfAbsent(source, lanes::on);
    }

    /** Whether a persistence library reserves ids by this statement, which is harmless when it is repeated or late. */
    boolean reservesIds(String sql) {
        return statementsForIds.get(sql) != null;
    }

    /**
     * Remembers the statement if the call stack shows an id generator, and returns whether it reserves ids. Called just
     * before a refusal. Neither JDBC nor the database can tell an id generator from other writers.
     */
    boolean noteIfReservingIds(String sql) {
        if (Callers.isIdGenerator()) {
            statementsForIds.put(sql, true);
        }
        return reservesIds(sql);
    }
}
