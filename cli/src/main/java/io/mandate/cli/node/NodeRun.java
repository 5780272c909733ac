package io.mandate.cli.node;

import io.mandate.cli.support.ExitCode;
import io.mandate.cli.support.NodeException;
import io.mandate.server.Node;
import io.mandate.server.NodeOptions;
import io.mandate.server.files.DamagedFileException;
import io.mandate.server.raft.IdentityException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;

/** Runs one node in this process. */
final class NodeRun {
    private NodeRun() {}

    /** Returns the exit code when the node was stopped by SIGTERM or SIGINT, or removed from its cluster. */
    static int untilStopped(NodeOptions options) {
        CompletableFuture<Integer> end = new CompletableFuture<>();
        Node node;
        try {
            node = Node.start(options);
        } catch (IdentityException | DamagedFileException | IOException | UncheckedIOException refused) {
            throw new NodeException(String.valueOf(refused.getMessage()));
        }
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            node.close();
                            end.complete(ExitCode.OK);
                        },
                        "shutdown"));
        node.ready()
                .thenRun(() -> System.out.println("ready to serve client requests name=" + options.name()
                        + " client-urls=" + options.listenClientUrls()));
        node.failure().thenAccept(why -> {
            System.err.println("mandate: the node has failed and is stopping: " + why);
            Runtime.getRuntime().halt(ExitCode.FAILED);
        });
        node.removal().thenAccept(why -> {
            System.err.println("mandate: this node is no member any more and is stopping: " + why
                    + ". Its data are not needed: to let it take part again, add it with 'mandate member add', and"
                    + " start it with an empty --data-dir and --initial-cluster-state existing");
            end.complete(ExitCode.REMOVED);
        });
        return end.join();
    }
}
