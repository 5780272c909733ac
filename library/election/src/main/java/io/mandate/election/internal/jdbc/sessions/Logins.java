package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.internal.jdbc.fence.marks.OtherLogins;
import io.mandate.election.internal.jdbc.fence.marks.SessionFence;
import io.mandate.election.internal.jdbc.pools.SpareConnections;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;

/**
 * The data sources that a guard has checked, in that order, with their databases. Where several lead to one database,
 * one may have the rights that another lacks. Immutable.
 */
public final class Logins {
    public static final Logins NONE = new Logins(List.of());

    /** @param database the URL without its parameters */
    private record Login(DataSource source, String database) implements SessionFence.Connections {
        @Override
        public Connection open() throws SQLException {
            Connection spare = SpareConnections.besideExhausted(source);
            return spare == null ? GuardScope.outside(source::getConnection) : spare;
        }
    }

    private final List<Login> all;

    private Logins(List<Login> all) {
        this.all = List.copyOf(all);
    }

    /** Returns these logins, and a data source that has connected to this URL. */
    public Logins with(DataSource source, String url) {
        List<Login> more = new ArrayList<>(all);
        more.add(new Login(source, url.split("[?;]", 2)[0]));
        return new Logins(more);
    }

    /** Returns the other data sources that lead to the database of this one. */
    OtherLogins beside(DataSource source) {
        for (int index = 0; index < all.size(); index++) {
            Login own = all.get(index);
            if (own.source == source) {
                return new OtherLogins(
                        sharing(own, all.subList(0, index)), sharing(own, all.subList(index + 1, all.size())));
            }
        }
        return OtherLogins.NONE;
    }

    private static List<SessionFence.Connections> sharing(Login own, List<Login> others) {
        return others.stream()
                .filter(other -> other.source != own.source && other.database.equals(own.database))
                .map(SessionFence.Connections.class::cast)
                .toList();
    }
}
