package io.mandate.store.consul;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.testkit.StoreProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Consul in processes of its own: servers, and an agent for clients as every host has one. The program is the one that
 * {@code CONSUL_BIN} names, or {@code consul} on the {@code PATH}.
 */
public final class ConsulCluster implements BeforeAllCallback, AfterAllCallback, AutoCloseable {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /** Servers notice soon that a leader is dead, and trust one that is back after a second, also on a busy machine. */
    private static final String SETTINGS = """
            performance { raft_multiplier = 1 }
            autopilot {
              last_contact_threshold = "10s"
              server_stabilization_time = "1s"
            }
            """;

    private final int servers;
    private final Callable<String> settings;
    private final List<StoreProcess> agents = new ArrayList<>();
    private final List<Integer> httpPorts = new ArrayList<>();
    private final List<Integer> serverPorts = new ArrayList<>();
    private int lanPort;

    /** As {@link #ConsulCluster(int, Callable)}, without settings. */
    public ConsulCluster(int servers) {
        this(servers, () -> "");
    }

    /**
     * As an extension, it is started before the first test of a class, and ended after the last one.
     *
     * @param servers if there are several, there is also an agent for clients
     * @param settings of all agents, in Consul's own language
     */
    public ConsulCluster(int servers, Callable<String> settings) {
        this.servers = servers;
        this.settings = settings;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws Exception {
        start();
    }

    /** Starts all agents, and waits until a server leads. */
    public void start() throws Exception {
        String common = settings.call();
        lanPort = StoreProcess.freePort();
        for (int i = 0; i < servers; i++) {
            startAgent(i == 0 ? lanPort : StoreProcess.freePort(), common, "-server", "-bootstrap-expect=" + servers);
        }
        if (servers > 1) {
            startAgent(StoreProcess.freePort(), common);
        }
        try {
            leader();
        } catch (AssertionError none) {
            for (StoreProcess agent : agents) {
                System.out.println("agent alive=" + agent.isAlive() + "\n" + Files.readString(agent.log()));
            }
            throw none;
        }
    }

    @Override
    public void afterAll(ExtensionContext context) throws Exception {
        close();
    }

    @Override
    public void close() throws IOException {
        for (StoreProcess agent : agents) {
            agent.close();
        }
    }

    /** Skips the test if there is no Consul, or fails it in CI. */
    static String program() {
        String named = System.getenv("CONSUL_BIN");
        return Stream.concat(
                        Stream.ofNullable(named).map(Path::of),
                        Stream.of(System.getenv("PATH").split(":")).map(directory -> Path.of(directory, "consul")))
                .filter(Files::isExecutable)
                .map(Path::toString)
                .findFirst()
                .orElseGet(() -> {
                    String message = "SKIPPED, PROVES NOTHING FOR CONSUL: there is no program consul on the PATH;"
                            + " install it, or name it in CONSUL_BIN";
                    if ("true".equals(System.getenv("CI"))) {
                        throw new AssertionError(message);
                    }
                    System.err.println("*** " + message + " ***");
                    return Assumptions.abort(message);
                });
    }

    private void startAgent(int agentLanPort, String common, String... role) throws IOException {
        int number = agents.size();
        httpPorts.add(StoreProcess.freePort());
        serverPorts.add(StoreProcess.freePort());
        agents.add(StoreProcess.start(directory -> {
            Path file = Files.writeString(directory.resolve("settings.hcl"), SETTINGS + common);
            List<String> command = new ArrayList<>(List.of(
                    program(),
                    "agent",
                    "-node=agent-" + number,
                    "-data-dir=" + directory.resolve("data"),
                    "-config-file=" + file,
                    "-bind=127.0.0.1",
                    "-client=127.0.0.1",
                    "-retry-join=127.0.0.1:" + lanPort,
                    "-retry-interval=1s",
                    "-http-port=" + httpPorts.get(number),
                    "-server-port=" + serverPorts.get(number),
                    "-serf-lan-port=" + agentLanPort,
                    "-serf-wan-port=-1",
                    "-grpc-port=-1",
                    "-dns-port=-1"));
            command.addAll(List.of(role));
            return command;
        }));
    }

    /** Where clients connect to: an agent that is no server, if there are several servers. */
    public URI agent() {
        return uri(agents.size() - 1);
    }

    private URI uri(int agent) {
        return URI.create("http://127.0.0.1:" + httpPorts.get(agent));
    }

    /** Waits until the agent for clients knows which server leads, and returns that server. */
    int leader() {
        return eventually("a server leads", this::findLeader, leader -> leader >= 0);
    }

    /** Starts a killed server again when another one leads, and waits until the next one may die. */
    void restart(int server) throws IOException {
        eventually("another server leads", this::findLeader, leader -> leader >= 0 && leader != server);
        process(server).restart();
        // A server that was away for long has no vote at first.
        eventually(
                "a majority is left without any one server",
                () -> get("/v1/operator/autopilot/health"),
                health -> health.contains("\"FailureTolerance\":1"));
    }

    private int findLeader() throws InterruptedException {
        return serverPorts.indexOf(
                Integer.parseInt("0" + get("/v1/status/leader").replaceAll(".*:|[^0-9]", "")));
    }

    /** The answer of the agent for clients; empty if there is none. */
    private String get(String path) throws InterruptedException {
        try {
            return HTTP.send(
                            HttpRequest.newBuilder(agent().resolve(path))
                                    .timeout(PATIENCE)
                                    .build(),
                            BodyHandlers.ofString())
                    .body();
        } catch (IOException notYet) {
            return "";
        }
    }

    /** Consul and its version. */
    String product() throws InterruptedException {
        return "Consul " + get("/v1/agent/self").replaceAll("(?s).*\"Version\": *\"([0-9.]+).*", "$1");
    }

    StoreProcess process(int agent) {
        return agents.get(agent);
    }
}
