package io.mandate.cli.demo;

import io.mandate.cli.arguments.DurationConverter;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.logging.Logging;
import io.mandate.demo.ChildProcesses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code mandate demo-member}: a member process of {@code mandate demo --partitions}. Ends with its standard input. */
@Command(name = "demo-member", hidden = true)
public final class DemoMemberCommand implements Callable<Integer> {
    @Option(names = "--store", required = true)
    private String store;

    @Option(names = "--workload", required = true)
    private String workload;

    @Option(names = "--member", required = true)
    private String member;

    @Option(names = "--ttl", required = true, converter = DurationConverter.class)
    private Duration ttl;

    @Option(names = "--ledgers", required = true)
    private Path directory;

    @Override
    public Integer call() throws Exception {
        Logging.silence();
        ChildProcesses.member(store, workload, member, ttl, directory);
        return ExitCode.OK;
    }
}
