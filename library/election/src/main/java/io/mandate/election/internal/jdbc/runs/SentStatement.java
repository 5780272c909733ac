package io.mandate.election.internal.jdbc.runs;

import io.mandate.election.internal.jdbc.loan.SqlText;
import io.mandate.election.internal.jdbc.runs.StatementRules.Kind;
import io.mandate.election.internal.jdbc.runs.StatementRules.Phase;
import io.mandate.election.internal.jdbc.writes.WriteProbe;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * A statement that the application is about to send.
 *
 * @param jdbc the driver's object; null for a savepoint, which is always set within a transaction
 * @param send makes the application's call
 */
record SentStatement(String sql, @Nullable Statement jdbc, Callable<Object> send) {
    /** Classifies the text, as far as it matters in the phase. */
    Kind kind(Phase phase, Connection connection, boolean isReadOnly) throws SQLException {
        if (phase == Phase.AUTO_COMMIT && SqlText.begins(sql, "BEGIN", "START TRANSACTION") && !SqlText.isScript(sql)) {
            return Kind.BEGIN;
        }
        boolean ends = SqlText.endsTransaction(sql, connection);
        if (!ends && phase == Phase.UNIT) {
            // Most statements come here, and all of them are sent, so spare them the parsing.
            return Kind.WRITE;
        } else if (!ends && isPlainSetting()) {
            return Kind.SETTING;
        }
        boolean reads = SqlText.onlyReads(sql, connection);
        if (reads && phase == Phase.AUTO_COMMIT && (isReadOnly || !isFollowable(connection))) {
            return Kind.TRUSTED;
        }
        return ends ? endingKind(reads) : openKind(reads);
    }

    private Kind endingKind(boolean reads) {
        if (reads && !SqlText.isScript(sql)) {
            return Kind.SWITCH;
        }
        return SqlText.begins(sql, "LOCK") ? Kind.LOCK : Kind.ENDING;
    }

    private Kind openKind(boolean reads) {
        if (!reads) {
            return Kind.WRITE;
        }
        return SqlText.begins(sql, "SAVEPOINT") ? Kind.SAVEPOINT : Kind.QUERY;
    }

    private boolean isPlainSetting() {
        return SqlText.isSetting(sql) && !sql.contains("(") && !sql.contains("?");
    }

    private boolean isFollowable(Connection connection) throws SQLException {
        return jdbc != null && WriteProbe.canFollow(connection, jdbc, sql);
    }
}
