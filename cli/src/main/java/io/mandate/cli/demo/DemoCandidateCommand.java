package io.mandate.cli.demo;

import io.mandate.cli.arguments.DurationConverter;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.logging.Logging;
import io.mandate.demo.ChildProcesses;
import io.mandate.demo.Ledger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code mandate demo-candidate}: a candidate process of {@code mandate demo}. */
@Command(name = "demo-candidate", hidden = true)
public final class DemoCandidateCommand implements Callable<Integer> {
    @Option(names = "--store", required = true)
    private String store;

    @Option(names = "--election", required = true)
    private String election;

    @Option(names = "--candidate", required = true)
    private String candidate;

    @Option(names = "--ledger", defaultValue = "ledger")
    private Path path;

    @Option(names = "--schema")
    private @Nullable String schema;

    @Option(names = "--ttl", required = true, converter = DurationConverter.class)
    private Duration ttl;

    @Option(names = "--early-take-over", defaultValue = "0s", converter = DurationConverter.class)
    private Duration grace;

    @Option(names = "--guarded")
    private boolean guarded;

    @Override
    public Integer call() throws Exception {
        Logging.silence();
        Ledger ledger = schema == null ? ChildProcesses.file(path, guarded) : ChildProcesses.table(store, schema);
        ChildProcesses.candidate(store, election, candidate, ttl, grace, ledger);
        return ExitCode.OK;
    }
}
