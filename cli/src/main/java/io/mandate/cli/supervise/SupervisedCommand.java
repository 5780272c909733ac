package io.mandate.cli.supervise;

import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A command that runs under a term and ends before the term, with all the processes that it started. It gets SIGTERM
 * when less than a third of the TTL remains, which timely renewals prevent, and SIGKILL when a tenth remains. Processes
 * that are left when the command has exited by itself are ended in the same way.
 *
 * <p>If this process is killed, at least a third of the TTL remains, so the command may take the same time to end: a
 * third minus a tenth of the TTL. Confined to one thread, which must live as long as the command.
 */
public final class SupervisedCommand {
    /** The help text of the parameter that takes the command to run. */
    public static final String DESCRIPTION = "The command and its arguments, after --.";

    /**
     * The drain timeout for the election of a supervised command, which is the longest that the library allows. When
     * the timeout passes, the election is released, and that must not happen while a process that cannot be killed
     * still runs.
     */
    public static final Duration DRAIN_TIMEOUT = Duration.ofDays(1);

    /** Why the command ended. */
    public enum End {
        /** It exited by itself. */
        EXITED,
        /** It was stopped because the term was ending. */
        TERM_OVER,
        /**
         * It was stopped because this process was asked to end, or to hand over to a candidate with a higher priority.
         */
        ASKED
    }

    /** How the command ended, with its own exit code, which is above 128 if a signal ended it. */
    public record Result(End end, int exitCode) {}

    /**
     * The pause between two polls for the command's processes is a tenth of the command's age, within these bounds:
     * most commands start their processes at once, and a poll lists all processes of the host.
     */
    private static final long POLL_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long POLL_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    private static final Logger LOG = LoggerFactory.getLogger(SupervisedCommand.class);

    private final List<String> command;
    private final Duration ttl;
    private final Duration grace;
    private final Duration earlyTakeOver;
    private boolean leavesRunning;

    /**
     * Describes the command without starting it.
     *
     * @param grace how long the command may take to end after SIGTERM while the term lasts
     * @param earlyTakeOver the grace of early take-over, by which the term outlives this process; zero if the term
     *     lasts for its TTL
     */
    public SupervisedCommand(List<String> command, Duration ttl, Duration grace, Duration earlyTakeOver) {
        this.earlyTakeOver = earlyTakeOver;
        this.command = command;
        this.ttl = ttl;
        this.grace = grace;
    }

    /** Lets the processes live that are left when the command exits by itself with the code 0. */
    public void leaveRunning() {
        leavesRunning = true;
    }

    /**
     * Runs the command, and returns when none of its processes is left.
     *
     * @param release called with the reason when the command was stopped because its term was about to end
     */
    public Result run(
            Term term, Consumer<TermEnd> release, Map<String, String> environment, Optional<Releaser> releaser)
            throws InterruptedException {
        long stopNanos = ttl.toNanos() / 3;
        long leftNanos = Math.min(grace.toNanos(), stopNanos - reserveNanos());
        // With early take-over, the command gets at most a third of that grace to end if this process is killed. The
        // watchdog needs the rest to find the processes.
        Duration killedTimeout =
                Duration.ofNanos(earlyTakeOver.isZero() ? leftNanos : Math.min(leftNanos, earlyTakeOver.toNanos() / 3));
        try (CommandProcesses processes = CommandProcesses.start(command, environment, killedTimeout, releaser)) {
            End end = await(processes, term, stopNanos);
            if (end == End.EXITED && leavesRunning && processes.command().exitValue() == 0) {
                processes.leave();
                return new Result(end, 0);
            } else if (end == End.EXITED) {
                processes.logLeftBehind();
            } else if (end == End.TERM_OVER) {
                LOG.warn(
                        "stopping-command pid={} token={} remaining-millis={}",
                        processes.command().pid(),
                        term.token(),
                        term.remaining().toMillis());
            }
            long endNanos = System.nanoTime() + grace.toNanos();
            processes.end(() ->
                    Math.min(endNanos - System.nanoTime(), term.remaining().toNanos() - reserveNanos()));
            if (end == End.TERM_OVER) {
                // Release with the real reason, because the command may have ended so quickly that its term still
                // lasts.
                release.accept(TermEnd.STORE_UNREACHABLE);
            }
            return new Result(end, processes.command().exitValue());
        }
    }

    private long reserveNanos() {
        return ttl.toNanos() / 10;
    }

    /**
     * Runs a task when the command has exited. It waits on a new thread, because {@link Process#onExit} needs the
     * common pool, which has only one thread on two cores.
     */
    private static void whenExited(Process command, Runnable task) {
        Thread waiter = new Thread(
                () -> {
                    try {
                        command.waitFor();
                        task.run();
                    } catch (InterruptedException stopped) {
                        Thread.currentThread().interrupt();
                    }
                },
                "mandate-command");
        waiter.setDaemon(true);
        waiter.start();
    }

    /** Returns when the command has ended or must be stopped. */
    private static End await(CommandProcesses processes, Term term, long stopNanos) throws InterruptedException {
        BlockingQueue<End> signals = new LinkedBlockingQueue<>();
        whenExited(processes.command(), () -> signals.add(End.EXITED));
        term.resignRequested().thenRun(() -> signals.add(End.ASKED));
        term.ended().thenRun(() -> signals.add(End.TERM_OVER));
        long startNanos = System.nanoTime();
        while (true) {
            processes.follow();
            long pollNanos = Math.clamp((System.nanoTime() - startNanos) / 10, POLL_NANOS_MIN, POLL_NANOS_MAX);
            long untilStopNanos = term.remaining().toNanos() - stopNanos;
            End signal = signals.poll(Math.min(pollNanos, untilStopNanos), TimeUnit.NANOSECONDS);
            if (signal != null) {
                return signal;
            }
            // Read the remaining time again, because the term may have been renewed during the wait.
            if (term.remaining().toNanos() <= stopNanos) {
                return End.TERM_OVER;
            }
        }
    }
}
