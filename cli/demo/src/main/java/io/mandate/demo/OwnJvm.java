package io.mandate.demo;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Starts further processes of this command, which end with this one, even if it is killed. */
public final class OwnJvm {
    private static final String MAIN = "io.mandate.cli.Main";
    private static final String STARTER = "mandate.starter";

    private OwnJvm() {}

    /** Called in the started process: ends it within a few seconds after the process that started it. */
    public static void endWithStarter(int exitCode) {
        Long starter = Long.getLong(STARTER);
        if (starter != null) {
            ProcessHandle.of(starter)
                    .map(ProcessHandle::onExit)
                    .orElseGet(() -> CompletableFuture.completedFuture(null))
                    .thenRun(() -> Runtime.getRuntime().halt(exitCode));
        }
    }

    /** The command line of {@code mandate} with these arguments, on the same JVM and classes. */
    public static List<String> command(List<String> arguments) {
        return command(List.of("-D" + STARTER + "=" + ProcessHandle.current().pid()), arguments);
    }

    /** As {@link #command(List)}, for a process that outlives this one. */
    public static List<String> command(List<String> jvmOptions, List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(ProcessHandle.current().info().command().orElse("java"));
        command.addAll(List.of("-Xmx256m", "-XX:TieredStopAtLevel=1"));
        // One per line, because they contain the launcher's own path, which may have spaces.
        System.getProperty("mandate.sharedJvmOptions", "")
                .lines()
                .filter(option -> !option.isEmpty())
                .forEach(command::add);
        command.addAll(jvmOptions);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), MAIN));
        command.addAll(arguments);
        return command;
    }
}
