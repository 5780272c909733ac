package io.mandate.store.support;

import java.util.Optional;

/**
 * The HTTP statuses of a server that cannot serve at present. Rate limiters and proxies send them as plain text or
 * HTML, so an unexpected body is no sign of a wrong address.
 *
 * @apiNote For integrations.
 */
public final class BusyStatus {
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int SERVER_ERROR = 500;

    private BusyStatus() {}

    /** Returns the advice for the status 429 or 5xx, as the end of a message; empty for any other status. */
    public static Optional<String> remedy(int status) {
        if (status == TOO_MANY_REQUESTS) {
            return Optional.of("the server or a proxy limits requests, so send fewer or raise its limit");
        }
        return status >= SERVER_ERROR
                ? Optional.of("see whether the server, or a proxy in front of it, is overloaded or down")
                : Optional.empty();
    }
}
