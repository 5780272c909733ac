package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.internal.jdbc.fence.SessionMark;
import java.sql.SQLException;

/** What a {@link SessionFence} has found for a session that it did not refuse. */
sealed interface Verdict {
    /** The session has passed the fence. */
    record Marked(SessionMark mark) implements Verdict {}

    /** The server takes no writes, so the session needs no fence. */
    record Replica() implements Verdict {}

    /**
     * The session cannot pass the fence, because the tables or the rights on them are missing. So it must not write.
     *
     * @param lack names what is missing, and the remedies
     */
    record Unprivileged(SQLException lack) implements Verdict {}
}
