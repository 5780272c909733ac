package io.mandate.verify.nemesis.application;

import io.mandate.fixtures.PostgresReplicas;
import io.mandate.testkit.LossyProxy;
import io.mandate.verify.nemesis.rig.Programs;
import io.mandate.verify.nemesis.rig.WallClock;
import io.mandate.verify.nemesis.worker.Ledgers;
import io.mandate.verify.nemesis.worker.Worker;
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
    private int starts;
    private ServerProcess process;

    Instance(String name, Stage stage, Ledgers ledgers) throws IOException {
        this.name = name;
        this.stage = stage;
        this.ledgers = ledgers;
        for (int port : stage.store().ports()) {
            toStore.add(LossyProxy.to(port));
        }
        this.toDatabase = LossyProxy.to(stage.database().getPort());
        this.clock = new WallClock(
                stage.scratch().resolve("skew.so"), stage.scratch().resolve("clock-" + name));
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
                System.getProperty("java.class.path"),
                Worker.class.getName(),
                incarnation,
                stage.setup().library.name(),
                ledgers.scenario(),
                stage.store()
                        .addressAt()
                        .apply(toStore.stream().map(Instance::hostAndPort).collect(Collectors.joining(","))),
                PostgresReplicas.url(hostAndPort(toDatabase)),
                ledgers.directory().toString()));
        return ServerProcess.start(
                incarnation, command, ledgers.directory(), ledgers.directory().resolve(incarnation + ".log"));
    }

    ServerProcess process() {
        return process;
    }

    void startAgain() {
        process = launch();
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
