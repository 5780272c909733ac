package io.mandate.cli.election;

import io.mandate.cli.arguments.DurationConverter;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.exit.SettingException;
import io.mandate.cli.supervise.SupervisedCommand;
import io.mandate.election.Election;
import io.mandate.election.Leadership;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mandate run}. */
@Command(
        name = "run",
        description = {
            "Run a command only while leading an election. The same command line on several hosts makes any program "
                    + "highly available.",
            "",
            "The command gets MANDATE_ELECTION, MANDATE_CANDIDATE, MANDATE_TOKEN (the fencing token), MANDATE_TERM "
                    + "and MANDATE_STORE in its environment. It is stopped before its term is over: by SIGTERM, then "
                    + "by SIGKILL. A frozen host cannot stop it in time, so guard its writes: see 'mandate guard'. "
                    + "When it exits by itself, the election is released at once. The processes that it "
                    + "started end with it, before the release; on Linux also when this process is killed."
        },
        footer = {
            "",
            "Exit codes:",
            "  the command's own, if it exited by itself (128 and more: by a signal)",
            "  2    wrong usage",
            "  3    the store could not be reached at the start",
            "  4    the election was lost, with --once",
            "  129, 130, 143  stopped by SIGHUP, SIGINT, SIGTERM, after the command",
            "",
            "For instance:  mandate run --election nightly --ttl 2s -- ./nightly-report.sh"
        },
        mixinStandardHelpOptions = true)
public final class RunCommand implements Callable<Integer> {
    /** When the command is restarted after it exited by itself. */
    enum Restart {
        NO,
        ON_FAILURE,
        ALWAYS;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** The pause before a restart, which prevents a busy loop with a command that fails at once. */
    private static final long RESTART_PAUSE_MILLIS = 1_000;

    @Mixin
    private CandidateOptions candidate;

    @Option(names = "--election", paramLabel = "NAME", required = true, description = "The election's name.")
    private String name;

    @Option(
            names = "--restart",
            paramLabel = "no|on-failure|always",
            defaultValue = "no",
            description = "Whether to campaign again after the command has exited by itself (${DEFAULT-VALUE}).")
    private String restart;

    @Option(
            names = "--once",
            description = "End, with exit code 4, when the election is lost while the command runs (default: campaign "
                    + "again). Each caller still runs the command, one after the other; so this is no line "
                    + "for each host's crontab: let 'mandate run' start a cron daemon "
                    + "that stays in the foreground instead.")
    private boolean once;

    @Option(
            names = "--grace",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            defaultValue = "10s",
            description =
                    "How long the command may take to end after SIGTERM, while the term lasts (${DEFAULT-VALUE}).")
    private Duration grace;

    @Parameters(arity = "1..*", paramLabel = "COMMAND", description = SupervisedCommand.DESCRIPTION)
    private List<String> command;

    private Restart restart() {
        for (Restart known : Restart.values()) {
            if (known.toString().equals(restart)) {
                return known;
            }
        }
        throw new SettingException("--restart " + restart + " is not one of no, on-failure, always");
    }

    @Override
    public Integer call() throws Exception {
        Restart when = restart();
        SupervisedCommand supervised = candidate.supervise(command, grace);
        try (OpenStore open = candidate.store.open(name);
                Election election = candidate.join(
                        open,
                        name,
                        builder -> builder.drainTimeout(SupervisedCommand.DRAIN_TIMEOUT)
                                .join())) {
            while (true) {
                Optional<Leadership> led = Leading.lead(election);
                if (led.isEmpty()) {
                    return ExitCode.FAILED;
                }
                SupervisedCommand.Result result;
                try (Leadership leadership = led.get()) {
                    result = supervised.run(
                            leadership.term(),
                            leadership::release,
                            Leading.environment(leadership.term(), open),
                            Optional.of(ReleaseCommand.of(leadership.term(), open, candidate.store)));
                }
                switch (result.end()) {
                    case EXITED -> {
                        boolean again =
                                when == Restart.ALWAYS || (when == Restart.ON_FAILURE && result.exitCode() != 0);
                        if (!again) {
                            return result.exitCode();
                        }
                        Thread.sleep(RESTART_PAUSE_MILLIS);
                    }
                    case TERM_OVER -> {
                        if (once) {
                            return ExitCode.LOST;
                        }
                    }
                    case ASKED -> {
                        // Campaign again after a hand-over. If this process is stopping instead, the next campaign is
                        // refused, which ends the loop.
                    }
                }
            }
        }
    }
}
