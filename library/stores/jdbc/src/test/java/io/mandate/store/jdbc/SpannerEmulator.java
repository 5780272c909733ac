package io.mandate.store.jdbc;

import com.google.cloud.spanner.SpannerOptions;
import io.mandate.fixtures.ExternalTool;
import io.mandate.testkit.Eventually;
import io.mandate.testkit.StoreProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;

/** Spanner's emulator, which ends with this JVM. */
final class SpannerEmulator {
    /** Clients that no open connection has, by a setting in which they differ. */
    private static final Deque<Integer> IDLE_CLIENTS = new ConcurrentLinkedDeque<>();

    private static final AtomicInteger CLIENTS = new AtomicInteger(400);

    private static final Lock WRITING = new ReentrantLock(true);

    private static final Pattern VERSION = Pattern.compile("\"version_string\": *\"([0-9.]+)\"");

    private static int databases;
    private static int port;

    private SpannerEmulator() {}

    /** Returns the title of the results. The emulator does not tell its version, but Google's package has it. */
    static String product() throws IOException {
        Path facts = ExternalTool.SPANNER_EMULATOR
                .path()
                .resolveSibling("../../.install/cloud-spanner-emulator.snapshot.json");
        Matcher version = VERSION.matcher(Files.exists(facts) ? Files.readString(facts) : "");
        return "Spanner (" + (version.find() ? version.group(1) : "emulator") + ")";
    }

    /**
     * Gives each open connection a client of its own. Unlike the service, the emulator drops a transaction without an
     * abort when the same client begins another one, and connections with the same settings share their client.
     */
    static DataSource source(String url) {
        return Fake.source(() -> {
            Integer client = Objects.requireNonNullElseGet(IDLE_CLIENTS.poll(), CLIENTS::incrementAndGet);
            Connection real = DriverManager.getConnection(url + ";maxSessions=" + client);
            return Fake.connection((self, method, arguments) -> {
                boolean closes = method.getName().equals("close") && !real.isClosed();
                try {
                    return call(real, method, arguments);
                } finally {
                    if (closes) {
                        IDLE_CLIENTS.push(client);
                    }
                }
            });
        });
    }

    /**
     * As {@link #source}, but prepared writes wait for each other. The emulator aborts one of any two, even of
     * different rows, and the driver's growing pauses let the loser starve for seconds.
     */
    static DataSource takingTurns(String url) {
        DataSource source = source(url);
        return Fake.source(() -> {
            Connection real = source.getConnection();
            return Fake.connection((self, method, arguments) -> {
                Object result = call(real, method, arguments);
                return result instanceof PreparedStatement statement
                                && !arguments[0].toString().startsWith("SELECT")
                        ? inTurn(statement)
                        : result;
            });
        });
    }

    private static PreparedStatement inTurn(PreparedStatement write) {
        return Fake.of(PreparedStatement.class, (self, method, arguments) -> {
            if (!method.getName().startsWith("execute")) {
                return call(write, method, arguments);
            }
            WRITING.lock();
            try {
                return call(write, method, arguments);
            } finally {
                WRITING.unlock();
            }
        });
    }

    private static Object call(Object real, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(real, arguments);
        } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
        }
    }

    static InetSocketAddress address(String url) {
        URI server = URI.create(url.substring("jdbc:".length()));
        return new InetSocketAddress(server.getHost(), server.getPort());
    }

    /** Returns the URL of the same database behind a proxy. */
    static String through(InetSocketAddress proxy, String url) {
        return url.replaceFirst("//[^/]+", "//" + proxy.getHostString() + ":" + proxy.getPort());
    }

    /** Returns its URL. In plain text, the driver uses no credentials, and looks for none. */
    static synchronized String newDatabase(boolean googleSql) throws Exception {
        if (port == 0) {
            keepTheDriverLocal();
            port = start();
        }
        String url = "jdbc:cloudspanner://127.0.0.1:" + port + "/projects/test/instances/test/databases/db"
                + databases++ + ";usePlainText=true;numChannels=1";
        DriverManager.getConnection(
                        url + ";autoConfigEmulator=true;dialect=" + (googleSql ? "GOOGLE_STANDARD_SQL" : "POSTGRESQL"))
                .close();
        return url;
    }

    /**
     * Even without credentials and metrics, the client asks Google's metadata server for its region, unless it has the
     * answer already. It has no setting for that; if the field is gone, this fails before a client exists.
     */
    private static void keepTheDriverLocal() throws ReflectiveOperationException {
        SpannerOptions.useEnvironment(new SpannerOptions.SpannerEnvironment() {
            @Override
            public boolean isEnableBuiltInMetrics() {
                return false;
            }

            @Override
            public boolean isEnableGrpcGcpOtelMetrics() {
                return false;
            }
        });
        Field region =
                Class.forName("com.google.cloud.spanner.BuiltInMetricsProvider").getDeclaredField("location");
        region.setAccessible(true);
        region.set(null, "global");
    }

    private static int start() throws IOException {
        int free = StoreProcess.freePort();
        String program = ExternalTool.SPANNER_EMULATOR.path().toString();
        StoreProcess emulator = StoreProcess.start(directory -> List.of(program, "--host_port", "127.0.0.1:" + free));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> end(emulator)));
        emulator.await("the emulator listens", Eventually.LIMIT, () -> {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), free)) {
                return socket.isConnected();
            } catch (IOException notYet) {
                return false;
            }
        });
        return free;
    }

    private static void end(StoreProcess emulator) {
        try {
            emulator.close();
        } catch (IOException left) {
            throw new UncheckedIOException(left);
        }
    }
}
