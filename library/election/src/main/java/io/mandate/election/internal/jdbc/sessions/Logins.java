package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.internal.jdbc.pools.SpareConnections;
import io.mandate.election.internal.jdbc.sql.AutoCommit;
import io.mandate.election.internal.jdbc.sql.MySqlSession;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The data sources that a guard was given, in that order. Where several lead to one database, one may have the rights
 * that another lacks. Thread-safe.
 */
public final class Logins {
    public static final Logins NONE = new Logins(List.of());

    /** Where the sessions of a data source are, and with which role. */
    private record Site(String database, @Nullable String home, String role) {}

    private static final class Source {
        private final DataSource dataSource;
        private final SparedSessions spared;
        private final boolean wasDown;
        private final AtomicBoolean wasVisitedAgain = new AtomicBoolean();
        private volatile @Nullable Site site;

        Source(WatchedDataSource watched, boolean wasDown) {
            this.dataSource = watched.unwatched();
            this.spared = SparedSessions.of(watched);
            this.wasDown = wasDown;
        }

        void visit() {
            try (Connection connection = dataSource.getConnection();
                    AutoCommit idle = AutoCommit.on(connection)) {
                site = new Site(
                        databaseOf(connection),
                        SessionFence.homeOf(idle.connection()),
                        SpareConnections.roleOf(connection));
            } catch (SQLException | RuntimeException unknown) {
                // Such a data source is not used as another login.
            }
        }

        Connection open(Site known) throws SQLException {
            Connection spare = SpareConnections.besideExhausted(dataSource, () -> known.role);
            return spare == null ? dataSource.getConnection() : spare;
        }
    }

    private final List<Source> all;

    private Logins(List<Source> all) {
        this.all = List.copyOf(all);
    }

    /** Returns these logins and one more, which is asked for its database now unless it is down. */
    public Logins with(WatchedDataSource dataSource, boolean isDown) {
        Source added = new Source(dataSource, isDown);
        if (!isDown) {
            added.visit();
        }
        List<Source> more = new ArrayList<>(all);
        more.add(added);
        return new Logins(more);
    }

    /**
     * Whether a data source is one of the application that has this guard. A guard that was given none has them all.
     */
    boolean has(DataSource unwatched) {
        return all.isEmpty() || all.stream().anyMatch(source -> source.dataSource == unwatched);
    }

    /** Keeps jobs of the other form from ending stale sessions of these data sources. */
    public void spareStaleSessions() {
        all.forEach(source -> source.spared.spare());
    }

    /** Returns the data sources other than this one. Call their methods outside any guard. */
    OtherLogins except(DataSource own) {
        return connection -> {
            // A data source that was down at the start is asked once more, since each try may wait for a timeout. It is
            // asked each time if this one was down too, because it then probably has this database.
            boolean wasDown = all.stream().anyMatch(source -> source.dataSource == own && source.wasDown);
            String database = databaseOf(connection);
            List<OtherLogins.Login> found = new ArrayList<>();
            for (Source other : all) {
                if (other.dataSource != own) {
                    if (other.site == null && (wasDown || !other.wasVisitedAgain.getAndSet(true))) {
                        other.visit();
                    }
                    Site site = other.site;
                    if (site != null && site.database.equals(database)) {
                        found.add(new OtherLogins.Login(() -> other.open(site), site.home));
                    }
                }
            }
            return found;
        };
    }

    /** Returns the URL without its parameters. */
    private static String databaseOf(Connection connection) throws SQLException {
        return MySqlSession.url(connection).split("[?;]", 2)[0];
    }
}
