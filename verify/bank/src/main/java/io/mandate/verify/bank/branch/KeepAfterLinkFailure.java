package io.mandate.verify.bank.branch;

import com.zaxxer.hikari.SQLExceptionOverride;
import java.sql.SQLException;
import java.util.Set;

/**
 * Has HikariCP leave a connection open after its link has failed, so that the driver can reconnect. By default the pool
 * closes such a connection at once, which mostly hides that Connector/J would go on in a new session.
 */
final class KeepAfterLinkFailure implements SQLExceptionOverride {
    /** Connector/J's SQLStates for a link that has failed in a statement, and in a commit. */
    private static final Set<String> LINK_FAILURES = Set.of("08S01", "08007");

    @java.lang.Override
    public SQLExceptionOverride.Override adjudicate(SQLException failure) {
        return LINK_FAILURES.contains(String.valueOf(failure.getSQLState()))
                ? SQLExceptionOverride.Override.DO_NOT_EVICT
                : SQLExceptionOverride.Override.CONTINUE_EVICT;
    }
}
