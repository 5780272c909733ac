package io.mandate.verify.nemesis.application;

import io.mandate.fixtures.PostgresReplicas;
import io.mandate.fixtures.ServedStore;
import io.mandate.testkit.internal.LossyProxy;
import io.mandate.verify.nemesis.rig.Programs;
import io.mandate.verify.nemesis.rig.WallClock;
import io.mandate.verify.nemesis.worker.Ledgers;
import io.mandate.verify.nemesis.worker.Move;
import io.mandate.verify.nemesis.worker.Place;
import io.mandate.verify.nemesis.worker.Worker;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ServerProcess;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** One instance of the application, with its ways to the store and the database, and its clock. */
final class Instance implements Closeable {
    private static final List<String> JVM_OPTIONS = List.of(
            "-Xmx128m",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:NativeMemoryTracking=summary",
            "-Dlogback.configurationFile=logging-of-workers.xml");

    final String name;
    final List<LossyProxy> toStore = new ArrayList<>();
    final LossyProxy toDatabase;
    final WallClock clock;
    private final Stage stage;
    private final Ledgers ledgers;
    private Deployment deployment;
    private int starts;
    private ServerProcess process;

    Instance(String name, Stage stage, Ledgers ledgers, Deployment deployment) throws IOException {
        this.name = name;
        this.stage = stage;
        this.ledgers = ledgers;
        this.deployment = deployment;
        for (int port : stage.store().ports()) {
            toStore.add(LossyProxy.to(port));
        }
        this.toDatabase = LossyProxy.to(stage.database().getPort());
        this.clock = new WallClock(
                stage.scratch().resolve("skew.so"), ledgers.directory().resolve("clock-" + name));
        this.process = launch();
    }

    private ServerProcess launch() {
        String incarnation = name + "." + ++starts;
        List<String> command = new ArrayList<>(List.of("env"));
        command.addAll(clock.environment());
        command.add(Programs.ofJdk("java"));
        command.addAll(JVM_OPTIONS);
        command.add("-Djava.io.tmpdir=" + stage.scratch()); // a killed process leaves its mark there
        command.addAll(List.of(
                "-cp",
                deployment.build().classPath(),
                Worker.class.getName(),
                incarnation,
                stage.setup().library.name(),
                ledgers.scenario(),
                PostgresReplicas.url(hostAndPort(toDatabase)) + "&ApplicationName=" + name,
                ledgers.directory().toString()));
        command.addAll(throughProxies(deployment.place()));
        Move move = deployment.move();
        if (move != null) {
            command.add(move.name());
            command.addAll(throughProxies(move.from()));
        }
        return ServerProcess.start(
                incarnation, command, ledgers.directory(), ledgers.directory().resolve(incarnation + ".log"));
    }

    private List<String> throughProxies(Place place) {
        String proxies = toStore.stream().map(Instance::hostAndPort).collect(Collectors.joining(","));
        ServedStore store = stage.store();
        return List.of(place.store().replace(store.address(), store.addressAt().apply(proxies)), place.election());
    }

    ServerProcess process() {
        return process;
    }

    void startAgain() {
        process = launch();
    }

    /** Stops the process in order, and starts the next one. */
    void restart(Deployment next) {
        process.terminate();
        process.awaitExit(ProcessCluster.READY_TIMEOUT);
        deployment = next;
        startAgain();
    }

    private static String hostAndPort(LossyProxy proxy) {
        return "127.0.0.1:" + proxy.port();
    }

    @Override
    public void close() throws IOException {
        process.close();
        toDatabase.close();
        for (LossyProxy proxy : toStore) {
            proxy.close();
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
