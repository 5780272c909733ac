package io.mandate.store.cassandra;

import com.datastax.oss.driver.api.core.AllNodesFailedException;
import com.datastax.oss.driver.api.core.DriverTimeoutException;
import com.datastax.oss.driver.api.core.NodeUnavailableException;
import com.datastax.oss.driver.api.core.auth.AuthenticationException;
import com.datastax.oss.driver.api.core.connection.ClosedConnectionException;
import com.datastax.oss.driver.api.core.connection.ConnectionInitException;
import com.datastax.oss.driver.api.core.connection.HeartbeatException;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.servererrors.UnauthorizedException;
import com.datastax.oss.driver.api.core.servererrors.UnavailableException;
import io.mandate.election.store.RequestTimeout;
import io.mandate.election.store.StoreException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Translates the Cassandra driver's exceptions into a {@link StoreException} with a cause and a remedy. Thread-safe.
 */
final class Failures {
    /** Extracts the role from Cassandra's error message, such as "User app has no MODIFY permission on …". */
    private static final Pattern ROLE = Pattern.compile("User (\\S+) has no ");

    private final CassandraOptions options;
    private final RequestTimeout timeout;

    Failures(CassandraOptions options, RequestTimeout timeout) {
        this.timeout = timeout;
        this.options = options;
    }

    /** Whether a node has certainly not received a request, because there was no connection to it. */
    static boolean isUnsent(Throwable failure) {
        return failure instanceof NodeUnavailableException;
    }

    /**
     * Returns the exception for a failed request.
     *
     * @param request what the request does, such as "read a record"
     */
    StoreException of(String request, Throwable failure) {
        return failure instanceof StoreException explained
                ? explained
                : new StoreException(options.store() + " did not " + request + ": " + reason(failure), failure);
    }

    private String reason(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        return switch (failure) {
            case AllNodesFailedException several -> reason(several.getAllErrors());
            case TimeoutException _ ->
                "no node has accepted a session yet; see whether they run, and this host reaches them";
            case DriverTimeoutException _ ->
                "no answer within " + timeout.present().toMillis() + " ms; see whether most nodes work";
            case ClosedConnectionException _, HeartbeatException _ ->
                "a node closed the connection before it answered, or was silent; later requests go to another one";
            case UnavailableException _ -> message + "; start the nodes that are down, and have 3 replicas or more";
            case AuthenticationException _ -> message + "; correct the user and the password of this process";
            case UnauthorizedException _ -> message + remedy(message);
            default -> message;
        };
    }

    private String reason(Map<Node, List<Throwable>> errors) {
        for (Map.Entry<Node, List<Throwable>> error : errors.entrySet()) {
            Throwable first = error.getValue().getFirst();
            if (first instanceof ConnectionInitException) {
                return "no session with the node at " + error.getKey().getEndPoint() + " (" + first.getCause()
                        + "); see whether it runs, this host reaches it, and both use TLS or neither";
            }
            if (!isUnsent(first)) {
                return reason(first);
            }
        }
        return "there is no connection to any node now; see whether they run";
    }

    private String remedy(String refusal) {
        Matcher role = ROLE.matcher(refusal);
        String grantee = role.find() ? role.group(1) : "…";
        return "; run 'GRANT SELECT ON " + options.tableCql() + " TO " + grantee + "' and 'GRANT MODIFY ON "
                + options.tableCql() + " TO " + grantee + "'";
    }
}
