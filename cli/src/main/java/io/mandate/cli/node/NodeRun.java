package io.mandate.cli.node;

import io.mandate.cli.environment.AotCache;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.exit.NodeException;
import io.mandate.cli.logging.Logging;
import io.mandate.cli.logging.NonBlockingOutput;
import io.mandate.server.Node;
import io.mandate.server.NodeOptions;
import io.mandate.server.files.DamagedFileException;
import io.mandate.server.raft.IdentityException;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/** Runs one node in this process. */
final class NodeRun {
    /** How long the process waits for the node to stop: twice what an orderly stop may take. */
    private static final long STOP_SECONDS_MAX = 10;

    private static final long LAST_LINES_MILLIS_MAX = 1_000;

    private NodeRun() {}

    /** Runs a node until it is stopped by SIGTERM or SIGINT, or removed from its cluster, and returns the exit code. */
    static int untilStopped(NodeOptions options) {
        AotCache.unused()
                .ifPresent(name -> LoggerFactory.getLogger(NodeRun.class)
                        .info("class-archive-unused file={} remedy=\"{}\"", name, AotCache.REMEDY));
        CompletableFuture<Integer> end = new CompletableFuture<>();
        Node node;
        try {
            node = Node.start(options);
        } catch (IdentityException | DamagedFileException | IOException | UncheckedIOException refused) {
            throw new NodeException(String.valueOf(refused.getMessage()));
        }
        NonBlockingOutput log = NonBlockingOutput.to(System.err);
        System.setErr(new PrintStream(log, true, Charset.defaultCharset()));
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            stop(node);
                            log.drain(LAST_LINES_MILLIS_MAX);
                            end.complete(ExitCode.OK);
                        },
                        "shutdown"));
        node.ready()
                .thenRunAsync(() -> System.out.println(Logging.line(
                        "info",
                        "",
                        "ready to serve client requests name=" + options.name() + " client-urls="
                                + options.listenClientUrls())));
        node.failure().thenAccept(why -> {
            tell("the node has failed and is stopping: " + why);
            log.drain(LAST_LINES_MILLIS_MAX);
            Runtime.getRuntime().halt(ExitCode.FAILED);
        });
        node.removal().thenAccept(why -> {
            tell("this node is no member any more and is stopping: " + why
                    + ". Its data are not needed: to let it take part again, add it with 'mandate member add', empty"
                    + " its --data-dir, and start it with --initial-cluster-state existing");
            end.complete(ExitCode.REMOVED);
        });
        return end.join();
    }

    private static void tell(String reasonToEnd) {
        System.err.println(Logging.line("fatal", "mandate: ", reasonToEnd));
    }

    /**
     * Closes the node, but waits only for a limited time, so that the process ends even if a thread is stuck. That is
     * safe, because every acknowledged write is on the disk.
     */
    private static void stop(Node node) {
        boolean stopped = CompletableFuture.runAsync(node::close, task -> new Thread(task, "stopping").start())
                .thenApply(done -> true)
                .completeOnTimeout(false, STOP_SECONDS_MAX, TimeUnit.SECONDS)
                .join();
        if (!stopped) {
            tell("the node has not stopped within " + STOP_SECONDS_MAX + " s, and ends now");
        }
    }
}
