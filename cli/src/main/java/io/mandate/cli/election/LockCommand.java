package io.mandate.cli.election;

import io.mandate.cli.arguments.DurationConverter;
import io.mandate.cli.environment.CallerPipes;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.output.Fields;
import io.mandate.cli.output.Output;
import io.mandate.cli.supervise.SupervisedCommand;
import io.mandate.election.CandidateClosedException;
import io.mandate.election.DistributedLock;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.LockHandle;
import io.mandate.election.LockMovedException;
import io.mandate.election.Term;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mandate lock}. */
@Command(
        name = "lock",
        description = {
            "Hold a lock while a command runs, or until interrupted.",
            "",
            "The command gets MANDATE_TOKEN and the other variables of 'mandate run' in its environment, and is "
                    + "stopped before the lock is lost. Processes that it leaves behind, even daemons, are named and"
                    + " ended "
                    + "before the lock is released, unless you give --leave-running.",
            "",
            "The command inherits no file descriptor above 2, but on Linux an argument such as <(sort a) works."
        },
        footer = {"", "Exit codes: the command's own; 1 the lock was not acquired within --wait; 4 it was lost."},
        mixinStandardHelpOptions = true)
public final class LockCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private Output output;

    @Mixin
    private CandidateOptions candidate;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "How long to wait for the lock; 0s: do not wait (default: for ever). On a store without "
                    + "leases, finding out that a holder is dead takes its TTL more, or up to five for a dead waiter.")
    private @Nullable Duration waitMax;

    @Option(
            names = "--grace",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            defaultValue = "10s",
            description =
                    "How long the command may take to end after SIGTERM, while the lock lasts (${DEFAULT-VALUE}).")
    private Duration grace;

    @Option(
            names = "--leave-running",
            description = "If the command exits with 0, let the processes live that it has started, such as a "
                    + "restarted service. They hold no lock.")
    private boolean leavesRunning;

    @Parameters(index = "0", paramLabel = "NAME", description = "The lock's name.")
    private String name;

    @Parameters(index = "1..*", arity = "0..*", paramLabel = "COMMAND", description = SupervisedCommand.DESCRIPTION)
    private @Nullable List<String> command;

    @Override
    public Integer call() throws Exception {
        SupervisedCommand supervised =
                command == null ? null : candidate.supervise(CallerPipes.reachable(command), grace);
        if (supervised != null && leavesRunning) {
            supervised.leaveRunning();
        }
        try (OpenStore open = candidate.store.open(name);
                DistributedLock lock = candidate.join(open, name, this::lock)) {
            Optional<LockHandle> acquired;
            try {
                acquired = acquire(lock);
            } catch (LockMovedException moved) {
                spec.commandLine().getErr().println("mandate: " + moved.getMessage());
                return ExitCode.NO;
            } catch (CandidateClosedException | IllegalStateException closed) {
                // This process was asked to end, and the signal determines its exit code.
                return ExitCode.FAILED;
            }
            if (acquired.isEmpty()) {
                spec.commandLine().getErr().println("mandate: " + notHad());
                return ExitCode.NO;
            }
            try (LockHandle held = acquired.get()) {
                return supervised == null ? hold(held.term()) : run(held, open, supervised);
            }
        }
    }

    private DistributedLock lock(ElectionBuilder builder) {
        return (command == null ? builder : builder.drainTimeout(SupervisedCommand.DRAIN_TIMEOUT)).lock();
    }

    private Optional<LockHandle> acquire(DistributedLock lock) throws InterruptedException {
        if (waitMax == null) {
            return Optional.of(lock.acquire());
        }
        return waitMax.isZero() ? lock.tryAcquire() : lock.tryAcquire(waitMax);
    }

    /**
     * Returns the message for a lock that was not acquired. After a timeout it names two causes, because even a free
     * lock is not acquired if the store does not answer in time.
     */
    private String notHad() {
        return waitMax == null || waitMax.isZero()
                ? "lock " + name + " is held by another process"
                : "lock " + name + " was not acquired within the " + waitMax.toMillis()
                        + " ms of --wait: another process holds it, or the store was too slow";
    }

    private int hold(Term term) throws Exception {
        output.print(
                new Fields().with("lock", name).withExact("token", term.token()),
                "locked " + name + " token " + term.token());
        if (Leading.awaitRequestOrEnd(term)) {
            return ExitCode.OK;
        }
        spec.commandLine()
                .getErr()
                .println("mandate: lock " + name + " was lost: " + term.ended().get());
        return ExitCode.LOST;
    }

    private int run(LockHandle held, OpenStore open, SupervisedCommand supervised) throws InterruptedException {
        SupervisedCommand.Result result = supervised.run(
                held.term(),
                held::unlock,
                Leading.environment(held.term(), open),
                Optional.of(ReleaseCommand.of(held.term(), open, candidate.store)));
        return result.end() == SupervisedCommand.End.TERM_OVER ? ExitCode.LOST : result.exitCode();
    }
}
