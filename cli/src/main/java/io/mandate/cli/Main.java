package io.mandate.cli;

import io.mandate.cli.arguments.LiteralArguments;
import io.mandate.cli.connect.ClientLoop;
import io.mandate.cli.environment.AotCache;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.output.Terminal;
import io.mandate.demo.OwnJvm;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code mandate} command. */
@Command(
        name = "mandate",
        description = "Leader election in which a replaced leader cannot write, on a store that speaks etcd v3.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "'mandate help COMMAND' describes a command.",
            "",
            "Exit codes:",
            "  0  done",
            "  1  the store answered no: a comparison failed, or nothing was found",
            "  2  wrong usage",
            "  3  the store could not be reached or refused, or a node could not start",
            "  4  'run --once' or 'lock' lost its term, and stopped its command",
            "  5  the node was removed from its cluster",
            "  6  a guard refused the write of a stale term",
            "Otherwise 'run' and 'lock' end with the exit code of their command.",
            "",
            "With MANDATE_DEBUG=1 in the environment, failures are printed with a stack trace."
        })
public final class Main implements Runnable {

    /**
     * The gRPC logger that warns, with a stack trace, of addresses that do not resolve. Its warnings are turned off
     * unless debugging, because the failed request reports the same.
     */
    private static final Logger CHANNELS = Logger.getLogger("io.grpc.internal.ManagedChannelImpl");

    /**
     * The gRPC logger that warns, with a stack trace, of each oversized or malformed request. Its warnings are turned
     * off unless debugging, because any client could fill the log with them.
     */
    private static final Logger TRANSPORT = Logger.getLogger("io.grpc.netty");

    /** PostgreSQL's driver warns of an address that it cannot parse, and quotes it with its password. */
    private static final List<Logger> ADDRESSES =
            List.of(Logger.getLogger("org.postgresql.Driver"), Logger.getLogger("org.postgresql.util.PGPropertyUtil"));

    @Spec
    private CommandSpec spec;

    /** Runs the command and exits. The command reads and writes UTF-8, whatever the JVM's locale. */
    public static void main(String[] arguments) {
        OwnJvm.endWithStarter(ExitCode.FAILED);
        // Turn off picocli's converters for these types, which it would load for each command. Every option of such a
        // type has a converter of ours.
        System.setProperty("picocli.converters.excludes", "java.(sql|time).*");
        OutputFile output = new OutputFile(FileDescriptor.out);
        System.setOut(utf8(output));
        System.setErr(utf8(new OutputFile(FileDescriptor.err)));
        CHANNELS.setLevel(Failures.isDebugged() ? Level.WARNING : Level.SEVERE);
        TRANSPORT.setLevel(CHANNELS.getLevel());
        ADDRESSES.forEach(logger -> logger.setLevel(Level.OFF));
        Optional<String> undecoded = UndecodedInput.find(arguments);
        if (undecoded.isPresent()) {
            System.err.println("mandate: " + undecoded.get());
            System.exit(ExitCode.USAGE);
        }
        // Not to a script, for which cron would send a mail.
        if (Terminal.ERROR.isPresent()) {
            AotCache.unused()
                    .ifPresent(name -> System.err.println("mandate: the start is slow, because the JVM has rejected "
                            + name + ": " + AotCache.REMEDY));
        }
        int exitCode = commandLine(arguments)
                .setOut(new PrintWriter(System.out, true, StandardCharsets.UTF_8))
                .setErr(new PrintWriter(System.err, true, StandardCharsets.UTF_8))
                .execute(arguments);
        System.out.flush();
        Optional<String> lost = output.failure();
        lost.ifPresent(why -> System.err.println("mandate: the output could not be written: " + why));
        ClientLoop.parkForExit();
        System.exit(lost.isPresent() && exitCode == ExitCode.OK ? ExitCode.FAILED : exitCode);
    }

    private static PrintStream utf8(OutputFile file) {
        return new PrintStream(new BufferedOutputStream(file), true, StandardCharsets.UTF_8);
    }

    /**
     * Builds the parser with only the subcommand that the arguments name, or with all subcommands if they name none.
     * Loading the other subcommands would cost a fifth of a node's start time.
     */
    public static CommandLine commandLine(String... arguments) {
        CommandLine commandLine = new CommandLine(new Main());
        Commands.addTo(commandLine, arguments);
        BuildVersion.giveTo(commandLine);
        return LiteralArguments.of(commandLine)
                .setParameterExceptionHandler((wrong, words) -> WrongUsage.explain(wrong))
                .setColorScheme(Help.defaultColorScheme(Terminal.OUTPUT.hasColour() ? Help.Ansi.ON : Help.Ansi.OFF))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionStrategy(Main::run)
                .setExecutionExceptionHandler((failure, failed, parsed) -> Failures.explain(failure, failed.getErr()))
                .setExitCodeExceptionMapper(
                        failure -> failure instanceof ParameterException ? ExitCode.USAGE : ExitCode.FAILED);
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Name a command, for instance: mandate demo");
    }

    /**
     * Runs the parsed command, and reports an {@link Error} like any other failure. picocli would let it through, with
     * a stack trace and the JVM's exit code.
     */
    private static int run(CommandLine.ParseResult parsed) {
        try {
            return new CommandLine.RunLast().execute(parsed);
        } catch (Error bug) {
            return Failures.explain(bug, parsed.commandSpec().commandLine().getErr());
        }
    }
}
