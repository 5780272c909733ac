package io.mandate.outbox.internal.table;

import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * A message as one attempt has claimed it.
 *
 * @param id the message's random id, which is its idempotency key
 * @param attempt the attempt's number, which is its fencing token
 * @param losses how many earlier attempts have lost their lease
 * @param ageMillis the time from the first call to this claim
 * @param payload null if it was too long to come with the claim
 */
public record Claim(
        String id,
        int attempt,
        int failures,
        int losses,
        long ageMillis,
        @Nullable String payload) {
    static final String COLUMNS =
            "id, attempt, failures, losses, CASE WHEN first_call > 0 THEN claimed - first_call ELSE 0  END";

    /** Reads the {@link #COLUMNS}, and the payload after them. */
    static Claim of(ResultSet row) throws SQLException {
        return new Claim(
                row.getString(1), row.getInt(2), row.getInt(3), row.getInt(4), row.getLong(5), row.getString(6));
    }

    /** Names this attempt in SQL, as {@link Table#TOKEN} does, and is the id of the row that renews its lease. */
    String token() {
        return id + "/" + attempt;
    }

    @Override
    public String toString() {
        return token();
    }
}
