package io.mandate.cli.election;

import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.supervise.Releaser;
import io.mandate.demo.OwnJvm;
import io.mandate.election.Term;
import io.mandate.election.spi.StoredElections;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@link Releaser} of {@code mandate run} and {@code mandate lock}. */
@Command(name = "release-when-gone", hidden = true, description = "Release a term whose supervisor was killed.")
public final class ReleaseCommand implements Callable<Integer> {
    /** How often a request is tried. The first attempt may fail, because the connection may have been idle for days. */
    private static final int ATTEMPTS_MAX = 3;

    @Mixin
    private ElectionStoreOptions options;

    @Option(names = "--of", required = true, description = "The election or the lock.")
    private String election;

    @Option(names = "--token", required = true, description = "The creation of the term's key.")
    private long token;

    /**
     * Describes the releaser process of a term. Its JVM gets the user's system properties, such as a trust store, but
     * no agents, because this process already uses their ports.
     */
    static Releaser of(Term term, OpenStore open, ElectionStoreOptions store) {
        List<String> jvmOptions = new ArrayList<>(List.of("-Xms8m", "-XX:-UsePerfData"));
        Stream.of(System.getenv().getOrDefault("MANDATE_JAVA_OPTS", "").split("\\s+"))
                .filter(option -> option.startsWith("-D") && !option.startsWith("-Dcom.sun.management"))
                .forEach(jvmOptions::add);
        List<String> arguments = new ArrayList<>(
                List.of("release-when-gone", "--of=" + term.election(), "--token=" + StoredElections.creationOf(term)));
        arguments.addAll(store.arguments());
        return new Releaser(OwnJvm.command(jvmOptions, arguments), store.variables(open));
    }

    @Override
    public Integer call() throws IOException {
        try (OpenStore open = options.open(election)) {
            LeaseStore store = open.store();
            Optional<Entry> led =
                    ask(() -> StoredElections.leader(store, election)).filter(first -> first.creation() == token);
            if (Releaser.awaitGone(System.in) && led.isPresent()) {
                ask(() -> store.delete(led.get().key(), token));
            }
            return ExitCode.OK;
        }
    }

    private static <A> A ask(Supplier<CompletionStage<A>> request) {
        for (int attempt = 1; ; attempt++) {
            try {
                return request.get().toCompletableFuture().join();
            } catch (CompletionException failed) {
                if (attempt == ATTEMPTS_MAX) {
                    throw failed;
                }
            }
        }
    }
}
