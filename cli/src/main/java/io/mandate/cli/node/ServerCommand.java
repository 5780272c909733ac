package io.mandate.cli.node;

import io.mandate.cli.exit.NodeException;
import io.mandate.cli.exit.SettingException;
import io.mandate.cli.logging.Logging;
import io.mandate.server.NodeOptions;
import io.mandate.server.meter.Quoted;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Stack;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code mandate server}: runs a node until SIGTERM or SIGINT. */
@Command(
        name = "server",
        description = {
            "Run a node of a store. The flags are etcd's. Each can also be set by an environment variable "
                    + "(--data-dir by MANDATE_DATA_DIR), in a YAML file (data-dir: ...) or by etcd's variable "
                    + "(ETCD_DATA_DIR), in this order of precedence. Other flags of etcd are ignored with a line in "
                    + "the log, or refused with the reason."
        },
        abbreviateSynopsis = true,
        preprocessor = ServerCommand.Unparsed.class,
        mixinStandardHelpOptions = true)
public final class ServerCommand implements Callable<Integer> {
    private final List<String> arguments = new ArrayList<>();

    @Mixin
    NodeFlags flags;

    @Mixin
    DryRun dryRun;

    @Spec
    private CommandSpec spec;

    @Mixin
    private final LogLevel logLevel = new LogLevel("info");

    @Option(names = "--log-format", paramLabel = "console|json", description = "The form of log lines (console).")
    private String logFormat = "console";

    @SuppressWarnings("unused") // SettingSources has read the file before this is set.
    @Option(
            names = "--config-file",
            paramLabel = "FILE",
            description = "YAML file with settings of the same names ($$MANDATE_CONFIG_FILE).")
    private @Nullable Path configFile;

    /**
     * Takes the raw arguments before picocli parses them, and leaves it only a request for help or the version. picocli
     * knows neither Go's flag syntax nor the settings from variables and files.
     */
    static final class Unparsed implements IParameterPreprocessor {
        @Override
        @SuppressWarnings("JdkObsolete") // picocli's signature
        public boolean preprocess(Stack<String> words, CommandSpec spec, ArgSpec none, Map<String, Object> info) {
            ServerCommand command = (ServerCommand) spec.userObject();
            List<String> help = IntStream.range(0, words.size())
                    .filter(index -> isHelp(words.get(index), index + 1 < words.size() ? words.get(index + 1) : ""))
                    .mapToObj(words::get)
                    .map(word -> word.replaceFirst("^-(?=\\w\\w)", "--"))
                    .limit(1)
                    .toList();
            if (!command.isMerged) {
                while (!words.isEmpty()) {
                    command.arguments.add(words.pop());
                }
                words.addAll(help);
            }
            return false;
        }

        /**
         * Whether a word asks for the help or the version. {@code -version} does not count after a flag, whose value it
         * may be.
         */
        private static boolean isHelp(String word, String before) {
            return word.matches("-h|-V|--?help|--version") || (word.equals("-version") && !before.matches("--[^=]+"));
        }
    }

    /**
     * True if this instance receives the merged settings of all sources; false if it receives the user's command line.
     */
    private boolean isMerged;

    @Spec
    void describe(CommandSpec command) {
        ServerHelp.install(command);
    }

    @Override
    public Integer call() {
        ServerCommand merged = new ServerCommand();
        Reading reading = merged.read(arguments, System.getenv());
        if (merged.dryRun.isWanted) {
            return merged.dryRun.run(
                    merged.flags, reading.sources, spec.commandLine().getOut());
        }
        Configuration configuration = reading.requireNoFault();
        merged.logLevel.apply();
        Logger log = LoggerFactory.getLogger(ServerCommand.class);
        for (Findings.Ignored ignored : configuration.ignored) {
            log.atLevel(ignored.suspicious() ? Level.WARN : Level.INFO)
                    .log(
                            "setting-ignored setting={} cause={}",
                            Quoted.of(ignored.origin()),
                            Quoted.of(ignored.cause()));
        }
        try {
            return NodeRun.untilStopped(configuration.options);
        } catch (NodeException refused) {
            throw merged.withFaultsOfFiles(refused);
        }
    }

    /**
     * Adds the errors of all certificate and key files to a failed start, which reports only its first error. The files
     * are checked only after a failure, so that a successful start reads no file twice.
     */
    private NodeException withFaultsOfFiles(NodeException refused) {
        String first = String.valueOf(refused.getMessage());
        return new NodeException(flags.faultsOfFiles().stream()
                .filter(fault -> !first.contains(fault))
                .reduce(first, (told, fault) -> told + "\n" + fault));
    }

    record Configuration(NodeOptions options, List<Findings.Ignored> ignored) {}

    /**
     * Reads all sources into this instance.
     *
     * @throws SettingException with all faults
     */
    Configuration configure(List<String> words, Map<String, String> environment) {
        return read(words, environment).requireNoFault();
    }

    /**
     * The result of reading all sources.
     *
     * @param options null if a setting is invalid; the findings of {@code sources} have the faults
     */
    private record Reading(SettingSources sources, @Nullable NodeOptions options) {
        Configuration requireNoFault() {
            sources.findings().requireNoFault(sources::withOrigins);
            return new Configuration(
                    Objects.requireNonNull(options), sources.findings().ignored());
        }
    }

    /** Sets the options of this instance from all sources, without validating them. */
    SettingSources merge(List<Setting> above, List<String> words, Map<String, String> environment) {
        isMerged = true;
        SettingSources sources = SettingSources.into(this, above, words, environment);
        flags.member.isDirectoryOfPackage = sources.isOfPackage("data-dir");
        return sources;
    }

    private Reading read(List<String> words, Map<String, String> environment) {
        SettingSources sources = merge(List.of(), words, environment);
        if (logFormat.equals("json")) {
            // Switch the format first, so that every log line and error is in JSON.
            Logging.asJson();
        }
        Findings findings = sources.findings();
        sources.judgeUnserved(flags::holds);
        dryRun.refuseSnapshotAtStart(findings);
        findings.attempt(logLevel::level);
        findings.attempt(() -> NodeFlags.oneOf("--log-format", logFormat, "console", "json"));
        if (!sources.has("initial-cluster-token")) {
            flags.member.useStoredToken();
        }
        NodeOptions options = flags.toOptions(findings);
        if (findings.hasFault()) {
            flags.faultsOfFiles().forEach(findings::fault);
        }
        return new Reading(sources, options);
    }
}
