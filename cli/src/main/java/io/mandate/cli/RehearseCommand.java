package io.mandate.cli;

import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.exit.NodeException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * {@code mandate rehearse}: a step of {@code mandate prepare} that runs common client commands against temporary nodes,
 * so that the JVM loads their classes. It runs in a JVM of its own, so that the AOT cache of the client commands has
 * none of a node's classes.
 */
@Command(name = "rehearse", hidden = true)
final class RehearseCommand implements Callable<Integer> {
    private static final List<String> LINES = List.of(
            "put key value",
            "get key",
            "cas key other --version 1 --json",
            "watch key --rev 1 --events 1",
            "del key --output simple --user name:password",
            "lease grant 1m",
            "member list",
            "status",
            "leader election",
            "history election");

    @Parameters(paramLabel = "HOST:PORT")
    private String endpoint;

    @Override
    public Integer call() {
        for (String line : LINES) {
            String[] words = (line + " --timeout 1m --endpoints " + endpoint).split(" ", -1);
            StringWriter printed = new StringWriter();
            PrintWriter out = new PrintWriter(printed);
            if (Main.commandLine(words).setOut(out).setErr(out).execute(words) > ExitCode.NO) {
                throw new NodeException("'" + line + "' has failed: " + printed);
            }
        }
        return ExitCode.OK;
    }
}
