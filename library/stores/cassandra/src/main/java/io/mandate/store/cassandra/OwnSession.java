package io.mandate.store.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.CqlSessionBuilder;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.config.ProgrammaticDriverConfigLoaderBuilder;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A Cassandra session that the store opens on first use and closes itself. It is tuned for elections: it uses few
 * threads, and detects dead nodes and reconnects within seconds. All other settings come from the driver's
 * configuration files and system properties.
 */
final class OwnSession implements SessionSource {
    static final String USER = "MANDATE_CASSANDRA_USER";
    static final String PASSWORD = "MANDATE_CASSANDRA_PASSWORD";
    static final String PASSWORD_FILE = "MANDATE_CASSANDRA_PASSWORD_FILE";

    /** The longest pause between reconnection attempts. The driver's default is up to a minute. */
    private static final Duration RECONNECT_PAUSE_MAX = Duration.ofSeconds(2);

    /** The interval of heartbeats. With its default, the driver notices a frozen node only after half a minute. */
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(2);

    /** The heartbeat's timeout, which is shorter than its interval. */
    private static final Duration HEARTBEAT_TIMEOUT = Duration.ofMillis(1_500);

    private static final Duration CONNECT_TIMEOUT_OF_DRIVER = Duration.ofSeconds(5);

    private static final long CLOSE_MILLIS_MAX = 1_000;

    private final List<InetSocketAddress> nodes;
    private final Map<String, String> environment;
    private final Duration timeout;
    private @Nullable CompletableFuture<CqlSession> session;
    private boolean closed;

    /** Creates an instance with the default timeout. */
    OwnSession(List<InetSocketAddress> nodes, Map<String, String> environment) {
        this(nodes, environment, CassandraOptions.TIMEOUT_DEFAULT);
    }

    /**
     * Creates an instance without connecting.
     *
     * @param nodes some nodes of the cluster, all in this process's data center; host names are resolved later
     */
    OwnSession(List<InetSocketAddress> nodes, Map<String, String> environment, Duration timeout) {
        this.nodes = nodes;
        this.timeout = timeout;
        this.environment = environment;
    }

    @Override
    public synchronized CompletableFuture<CqlSession> open() {
        CompletableFuture<CqlSession> present = session;
        if (present == null || (present.isCompletedExceptionally() && !closed)) {
            // Build the session on another thread, because even buildAsync() blocks briefly before it connects.
            present = CompletableFuture.supplyAsync(() -> builder().buildAsync(), OwnSession::start)
                    .thenCompose(Function.identity());
            session = present;
        }
        return present;
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "mandate-cassandra-connect");
        thread.setDaemon(true);
        thread.start();
    }

    private CqlSessionBuilder builder() {
        CqlSessionBuilder builder = CqlSession.builder().addContactPoints(nodes).withConfigLoader(settings());
        String user = environment.getOrDefault(USER, "");
        String password = environment.getOrDefault(PASSWORD, "");
        String file = environment.getOrDefault(PASSWORD_FILE, "");
        if (user.isEmpty()) {
            return builder;
        }
        return password.isEmpty() && !file.isEmpty()
                ? builder.withAuthProvider(new PasswordInFile(user, Path.of(file)))
                : builder.withAuthCredentials(user, password);
    }

    /**
     * Returns the driver's configuration. With a long request timeout, the heartbeat and connection timeouts are raised
     * to match, so that they do not end a request before its own timeout.
     */
    private DriverConfigLoader settings() {
        ProgrammaticDriverConfigLoaderBuilder settings = DriverConfigLoader.programmaticBuilder()
                .withBoolean(DefaultDriverOption.RESOLVE_CONTACT_POINTS, false)
                .withString(DefaultDriverOption.LOAD_BALANCING_POLICY_CLASS, "DcInferringLoadBalancingPolicy")
                .withDuration(DefaultDriverOption.RECONNECTION_MAX_DELAY, RECONNECT_PAUSE_MAX)
                .withDuration(DefaultDriverOption.HEARTBEAT_INTERVAL, HEARTBEAT_INTERVAL)
                .withDuration(DefaultDriverOption.HEARTBEAT_TIMEOUT, HEARTBEAT_TIMEOUT)
                .withBoolean(DefaultDriverOption.NETTY_DAEMON, true)
                .withInt(DefaultDriverOption.NETTY_IO_SIZE, 1)
                .withInt(DefaultDriverOption.NETTY_ADMIN_SIZE, 1)
                .withInt(DefaultDriverOption.NETTY_IO_SHUTDOWN_QUIET_PERIOD, 0)
                .withInt(DefaultDriverOption.NETTY_ADMIN_SHUTDOWN_QUIET_PERIOD, 0);
        if (timeout.compareTo(HEARTBEAT_INTERVAL) > 0) {
            settings = settings.withDuration(DefaultDriverOption.HEARTBEAT_TIMEOUT, timeout)
                    .withDuration(
                            DefaultDriverOption.HEARTBEAT_INTERVAL,
                            timeout.plus(HEARTBEAT_INTERVAL.minus(HEARTBEAT_TIMEOUT)));
        }
        if (timeout.compareTo(CONNECT_TIMEOUT_OF_DRIVER) > 0) {
            settings = settings.withDuration(DefaultDriverOption.CONNECTION_CONNECT_TIMEOUT, timeout)
                    .withDuration(DefaultDriverOption.CONNECTION_INIT_QUERY_TIMEOUT, timeout)
                    .withDuration(DefaultDriverOption.CONTROL_CONNECTION_TIMEOUT, timeout);
        }
        return settings.build();
    }

    /** Waits until the connections are closed, for a second at most. */
    @Override
    public void close() {
        CompletableFuture<CqlSession> present;
        synchronized (this) {
            closed = true;
            present = session == null ? CompletableFuture.failedFuture(new IllegalStateException("closed")) : session;
            session = present;
        }
        try {
            present.thenCompose(CqlSession::forceCloseAsync).get(CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException neverOpenOrSlow) {
            // Either the session never opened, or it is slow and will be closed once it has opened.
        }
    }
}
