package io.mandate.verify.process;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * How to start a server: the command without its flags.
 *
 * @param kind the product
 * @param command program and first arguments, to which etcd's flags are appended
 * @param mutualTls whether clients and members need certificates, which each cluster makes for itself
 * @param bothLayouts whether the nodes differ in their threads, as {@link #withBothLayouts} describes
 */
public record ServerBinary(ServerKind kind, List<String> command, boolean mutualTls, boolean bothLayouts) {

    /**
     * Names a launcher (the {@code mandate} script or that of an unpacked distribution) to run instead of this JVM's
     * class path.
     */
    public static final String MANDATE_LAUNCHER_PROPERTY = "mandate.launcher";

    private static final String MAIN_CLASS = "io.mandate.cli.Main";

    public ServerBinary {
        command = List.copyOf(command);
        if (command.isEmpty()) {
            throw new IllegalArgumentException("empty command");
        }
    }

    /** Without TLS. */
    public ServerBinary(ServerKind kind, List<String> command) {
        this(kind, command, false, false);
    }

    public ServerBinary withMutualTls() {
        return new ServerBinary(kind, command, true, bothLayouts);
    }

    /**
     * A node of Mandate serves clients on its own loop if it has two cores, and on further loops if it has more. With
     * this, every second node of a cluster sees four cores and the others two, and a restart changes a node's number.
     */
    public ServerBinary withBothLayouts() {
        return new ServerBinary(kind, command, mutualTls, true);
    }

    /** The command for a node's place in its cluster, after so many earlier starts of that node. */
    List<String> commandOf(int index, int earlierStarts) {
        if (!bothLayouts) {
            return command;
        }
        int cores = (index + earlierStarts) % 2 == 0 ? 2 : 4;
        // The JVM's own threads stay as few as on two cores, which may be all that the machine has.
        String options = System.getenv().getOrDefault("JAVA_TOOL_OPTIONS", "")
                + " -XX:ParallelGCThreads=2 -XX:CICompilerCount=2 -XX:ActiveProcessorCount=" + cores;
        return behind(List.of("env", "JAVA_TOOL_OPTIONS=" + options)).command();
    }

    /** The same server, started by a program that replaces itself with it, such as {@code env}. */
    public ServerBinary behind(List<String> program) {
        List<String> whole = new ArrayList<>(program);
        whole.addAll(command);
        return new ServerBinary(kind, whole, mutualTls, bothLayouts);
    }

    /** An etcd server. */
    public static ServerBinary etcd(Path program) {
        return new ServerBinary(ServerKind.ETCD, List.of(program.toString()));
    }

    /**
     * A Mandate server: the launcher named by {@value #MANDATE_LAUNCHER_PROPERTY} if there is one; otherwise this JVM's
     * Java with its class path, which runs the classes that were just compiled.
     *
     * @param jvmOptions options for the server's JVM, without blanks. Without any, a launcher takes those of this
     *     process' {@code MANDATE_JAVA_OPTS}
     */
    public static ServerBinary mandate(String... jvmOptions) {
        String launcher = System.getProperty(MANDATE_LAUNCHER_PROPERTY);
        if (launcher != null) {
            return new ServerBinary(
                    ServerKind.MANDATE,
                    jvmOptions.length == 0
                            ? List.of(launcher, "server")
                            : List.of("env", "MANDATE_JAVA_OPTS=" + String.join(" ", jvmOptions), launcher, "server"));
        }
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("-cp");
        command.add(absoluteClassPath());
        command.addAll(List.of(jvmOptions));
        command.add(MAIN_CLASS);
        command.add("server");
        return new ServerBinary(ServerKind.MANDATE, command);
    }

    private static String absoluteClassPath() {
        List<String> entries = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            entries.add(Path.of(entry).toAbsolutePath().toString());
        }
        return String.join(File.pathSeparator, entries);
    }
}
