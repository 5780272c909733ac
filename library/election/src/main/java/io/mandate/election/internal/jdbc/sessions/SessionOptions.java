package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.spi.jdbc.SessionUse;
import java.util.function.BiConsumer;
import javax.sql.DataSource;

/**
 * All that a session guard gives to each of its calls.
 *
 * @param observer is told of each connection on which statements are sent
 */
public record SessionOptions(SessionFence.Settings fence, Logins logins, BiConsumer<DataSource, SessionUse> observer) {}
