package io.mandate.election.internal.jdbc.fence;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import java.sql.ResultSet;
import java.sql.SQLException;

/**
 * A resource's row of the {@link FenceTable} as it was read: the election and fencing token of the last term that has
 * written to the resource.
 *
 * @param token 0 in a row that was made only to be locked, which admits every term
 * @param version the bits of a {@link FenceVersion}
 */
public record FenceRow(String election, long token, long version) {
    public static final String COLUMNS = "election, token, version";

    /** Reads the {@link #COLUMNS}. */
    public static FenceRow of(ResultSet row) throws SQLException {
        return new FenceRow(row.getString(1), row.getLong(2), row.getLong(3));
    }

    public Fence fence() {
        return new Fence(election, token, FenceVersion.of(version).writer());
    }

    public boolean isOf(Term term) {
        return fence().equals(Fence.of(term));
    }
}
