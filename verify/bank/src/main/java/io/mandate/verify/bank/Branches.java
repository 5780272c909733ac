package io.mandate.verify.bank;

import io.mandate.verify.bank.branch.Branch;
import io.mandate.verify.bank.plan.Event;
import io.mandate.verify.bank.plan.Event.Kind;
import io.mandate.verify.bank.plan.Plan;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The processes of the bank. They end with this JVM at the latest. */
final class Branches implements AutoCloseable {
    /** It counts from the last committed transfer, so a round that is only slow does not fail. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofMinutes(2);

    private final List<Process> processes = new ArrayList<>();
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    private final Path log;

    /** @param log gets what the processes log */
    Branches(Build build, String storeAddress, Path log) throws IOException {
        this.log = log;
        for (int number = 0; number < Plan.BRANCHES; number++) {
            Process process = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-Xmx256m",
                            "-XX:+UseSerialGC",
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            build.classPath(),
                            Branch.class.getName(),
                            Integer.toString(number),
                            storeAddress)
                    .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .start();
            processes.add(process);
            Thread reader = new Thread(() -> listen(process), "branch-" + number);
            reader.setDaemon(true);
            reader.start();
        }
    }

    private void listen(Process process) {
        String why = "it has ended";
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                lines.add(line);
            }
        } catch (IOException closed) {
            why = closed.toString();
        }
        lines.add(new Event(Kind.UNFINISHED, "a branch is silent, because " + why + ": see " + log).toString());
    }

    /**
     * Gives the first so many branches an order, and collects their events until they are done.
     *
     * @return false if they cannot finish, for the reason in the last event; these processes are then of no further use
     */
    boolean obey(int count, String order, Database database, List<Event> events)
            throws IOException, InterruptedException {
        for (Process process : processes.subList(0, count)) {
            process.getOutputStream().write((order + "\n").getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
        }
        long deadlineNanos = System.nanoTime() + ANSWER_TIMEOUT.toNanos();
        for (int working = count; working > 0; ) {
            String line = lines.poll(100, TimeUnit.MILLISECONDS);
            if (Branch.DONE.equals(line)) {
                working--;
            } else if (line != null) {
                Event event = Event.parse(line);
                events.add(event);
                if (event.kind() == Kind.COMMITTED) {
                    deadlineNanos = System.nanoTime() + ANSWER_TIMEOUT.toNanos();
                }
                if (event.kind() == Kind.UNFINISHED) {
                    return false;
                }
            }
            if (database.hasDetachedServer()) {
                events.add(new Event(Kind.SERVER_DETACHED, "Pgpool-II has detached a healthy server"));
                return false;
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                events.add(new Event(Kind.UNFINISHED, "a branch hangs: see " + log));
                return false;
            }
        }
        return true;
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
