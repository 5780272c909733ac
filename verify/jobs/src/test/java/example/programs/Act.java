package example.programs;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.election.Run;
import io.mandate.election.Term;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * One run of a scenario's program, and the step of the event that meets it. {@link #play} decides the order:
 *
 * <ol>
 *   <li>The leader runs the program up to the scenario's moment, and the step is taken.
 *   <li>The run ends. A hand-over goes as far as it can: either the successor uses the databases, or the leader keeps
 *       the election.
 *   <li>The run's tasks write. After that, a hand-over must complete.
 *   <li>The routines write, and the instances that were shutting down end.
 * </ol>
 */
final class Act {
    private record Begin(Member leader, Run run) {}

    final Fleet fleet;

    /** The results of the moves, of other jobs, and of what the run has left behind. */
    final List<String> results = new CopyOnWriteArrayList<>();

    private final Scenario scenario;
    private final Leftovers left = new Leftovers();
    private final CompletableFuture<Begin> begin = new CompletableFuture<>();
    private final Wire.Freeze moment;
    private final AtomicInteger runs = new AtomicInteger();
    private final List<Runnable> afterRun = new ArrayList<>();
    private boolean handsOver;

    Act(Fleet fleet, Scenario scenario) {
        this.fleet = fleet;
        this.scenario = scenario;
        this.moment = new Wire.Freeze(scenario.statement(), false);
    }

    /** Returns the {@link #results}. */
    List<String> play(Consumer<Act> step) {
        try {
            fleet.makeDue(this);
            if (scenario.isAfterRun()) {
                awaitRuns(1);
            } else {
                eventually(
                        "the run has reached its moment", () -> moment.reached().isDone() || runs.get() > 0);
            }
            step.accept(this);
            moment.thawed().complete(true);
            awaitRuns(1);
            afterRun.forEach(Runnable::run);
            if (handsOver && !leaderKeepsElection()) {
                fleet.awaitSuccessorOf(term());
            }
            results.addAll(left.tasks.finish());
            if (handsOver) {
                fleet.awaitSuccessorOf(term());
            }
            results.addAll(left.routines.finish());
            return List.copyOf(results);
        } finally {
            moment.thawed().complete(true);
            left.tasks.open();
            left.routines.open();
        }
    }

    /**
     * No condition shows that a leader will go on waiting, so it gets as long as many hand-overs of another election
     * take. A wrong "yes" only lets the tasks write earlier, which can hide a defect, but cannot fail the test.
     */
    private boolean leaderKeepsElection() {
        eventually("the leader is asked to finish", term().resignRequested()::isDone);
        eventually(
                "the run's end is stored",
                () -> fleet.status(Member.PROGRAM).running(),
                running -> running.filter(
                                run -> run.slot().equals(begin.join().run.slot()))
                        .isEmpty());
        fleet.letOthersHandOver();
        return fleet.leader().filter(leader -> leader.token() == term().token()).isPresent();
    }

    /** The body of the scheduled method. A transaction on the archive lasts for the whole run, and counts it. */
    void run(Member leader, Run run) {
        boolean stops = begin.complete(new Begin(leader, run)) && !scenario.isAfterRun();
        Instance app = leader.app();
        try (Connection archive = app.dataSource("archive").getConnection();
                Statement count = archive.createStatement()) {
            count.executeUpdate("UPDATE tally SET total = total + 1");
            List<Move> program = scenario.program();
            results.addAll(app.run(program.subList(0, scenario.move()), left));
            if (stops) {
                app.wire.plan(moment);
            }
            results.addAll(app.run(program.subList(scenario.move(), program.size()), left));
            app.wire.freezeBefore(0);
            if (stops) {
                moment.hold();
            }
            archive.commit();
        } catch (SQLException failure) {
            results.add("the run threw " + failure);
        } finally {
            runs.incrementAndGet();
        }
    }

    /** Returns the instance that has begun the run. */
    Member leader() {
        return begin.join().leader;
    }

    private Term term() {
        return begin.join().run.term();
    }

    void expectHandOver() {
        handsOver = true;
    }

    /** Lets the run go on only when its leader knows that it is to hand over. */
    void awaitResignation() {
        expectHandOver();
        eventually("the leader is asked to finish", term().resignRequested()::isDone);
    }

    /** Adds a wait between the end of the run and the writes of its tasks. */
    void afterRun(Runnable wait) {
        afterRun.add(wait);
    }

    void awaitRuns(int count) {
        eventually(count + " runs have ended", runs::get, ended -> ended >= count);
    }

    /** Lets the next slot run the program too. */
    void runAgain() {
        fleet.makeDue(this);
        awaitRuns(2);
    }
}
