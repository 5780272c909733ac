package io.mandate.cli.node;

import io.mandate.cli.support.LiteralArguments;
import io.mandate.cli.support.SettingException;
import io.mandate.cli.support.WrongValue;
import io.mandate.server.NodeOptions;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** {@code mandate server}: runs a node until SIGTERM or SIGINT. */
@Command(
        name = "server",
        description = {
            "Run a node of a store. The flags are etcd's. Each can also be set by an environment variable "
                    + "(--data-dir by MANDATE_DATA_DIR) or in a YAML file (data-dir: ...), in this order of precedence."
        },
        mixinStandardHelpOptions = true)
public final class ServerCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private NodeFlags flags;

    @Mixin
    private final LogLevel logLevel = new LogLevel("info");

    @Option(names = "--config-file", paramLabel = "FILE", description = "YAML file with settings of the same names.")
    private @Nullable Path configFile;

    /**
     * Runs the node. The first parse of the command line only finds the file; the second one has the settings of
     * environment and file as defaults.
     */
    @Override
    public Integer call() {
        String fileByEnvironment = System.getenv(SettingSources.PREFIX + "CONFIG_FILE");
        Path file = configFile == null && fileByEnvironment != null ? Path.of(fileByEnvironment) : configFile;
        ServerCommand complete = new ServerCommand();
        SettingSources sources = SettingSources.read(spec, System.getenv(), file);
        return NodeRun.untilStopped(complete.options(sources, spec.commandLine().getParseResult()));
    }

    private NodeOptions options(SettingSources sources, ParseResult given) {
        CommandLine reparsed = LiteralArguments.of(new CommandLine(this).setDefaultValueProvider(sources));
        try {
            reparsed.parseArgs(given.originalArgs().stream().skip(1).toArray(String[]::new));
            logLevel.apply();
            return flags.toOptions();
        } catch (ParameterException wrong) {
            String reason = WrongValue.reason(wrong).orElse(String.valueOf(wrong.getMessage()));
            throw new SettingException(sources.withOrigins(reason, given::hasMatchedOption));
        } catch (SettingException wrong) {
            throw new SettingException(
                    sources.withOrigins(String.valueOf(wrong.getMessage()), given::hasMatchedOption));
        }
    }
}
