package example.programs;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.election.JobRun;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Something that happens on an ordinary day, and is no fault. An event has one or two steps. Each meets a run of its
 * own, which stands still while the step is taken.
 */
enum Event {
    DEPLOYMENT_AND_ROLLBACK(Time.ANY, List.of(Event::replaceAll, Event::replaceAll)),
    VERSION_WITH_ONE_MORE_JOB(Time.ANY, List.of(Event::addJob, Event::shutDownLeader)),
    SHUTDOWN_IN_A_RUN(Time.IN_RUN, List.of(Event::shutDownLeader)),
    SCALING_UP_AND_DOWN(Time.ANY, List.of(act -> act.fleet.add(Fleet.OTHER_JOBS), Event::shutDownLeader)),
    RESIGNATION(Time.ANY, List.of(Event::resign)),
    RUN_BEYOND_ITS_PERIOD(Time.IN_RUN, List.of(Event::letSlotsPass)),
    MANY_JOBS_DUE_TOGETHER(Time.IN_RUN, List.of(Event::runAllJobs)),
    JOBS_THAT_SHARE_ROWS(Time.IN_RUN, List.of(Event::shareRow)),
    TASK_OUTLIVES_ITS_RUN(Time.AFTER_RUN, List.of(Act::runAgain)),
    OPERATOR_CLICKS_TWICE(Time.IN_RUN, List.of(Event::clickTwice)),
    SECOND_CACHED_CONTEXT(Time.ANY, List.of(Event::useOtherContext, Event::useOtherContext));

    /** When an event can happen. After a run, the work that it has left behind is still under way. */
    enum Time {
        IN_RUN,
        AFTER_RUN,
        ANY
    }

    private static final int JOBS_ON_ONE_ROW = 3;

    final Time time;

    @SuppressWarnings("ImmutableEnumChecker") // No step has a state.
    final List<Consumer<Act>> steps;

    Event(Time time, List<Consumer<Act>> steps) {
        this.time = time;
        this.steps = steps;
    }

    /** The second new instance comes when the old ones are gone, before the next run. */
    private static void replaceAll(Act act) {
        List<Member> old = act.fleet.members();
        act.fleet.add(Fleet.OTHER_JOBS);
        old.stream().filter(member -> member != act.leader()).forEach(act.fleet::remove);
        shutDownLeader(act);
    }

    /** The new instance outranks the leader, which hands over between its runs. */
    private static void addJob(Act act) {
        act.fleet.add(Fleet.OTHER_JOBS + 1);
        act.expectHandOver();
    }

    private static void shutDownLeader(Act act) {
        act.fleet.shutDown(act.leader());
        act.awaitResignation();
    }

    private static void resign(Act act) {
        act.leader().election().resign();
        act.awaitResignation();
    }

    private static void useOtherContext(Act act) {
        act.fleet.putAside(act.leader());
        act.awaitResignation();
    }

    /** The frequent job waits a period between its runs, so its runs are a clock. */
    private static void letSlotsPass(Act act) {
        long skips = act.fleet.status(Member.PROGRAM).skips();
        long runs = act.fleet.status(Member.FREQUENT).runs();
        eventually("slots pass", () -> act.fleet.status(Member.FREQUENT).runs() > runs + 4);
        act.afterRun(() -> eventually(
                "those slots are skipped",
                () -> act.fleet.status(Member.PROGRAM).skips() > skips));
    }

    /** There are more jobs than the pool has connections. They end before the run goes on. */
    private static void runAllJobs(Act act) {
        CountDownLatch begun = new CountDownLatch(Fleet.OTHER_JOBS);
        Instance app = act.leader().app();
        Leftovers.Gate jobs = new Leftovers.Gate();
        for (int job = 0; job < Fleet.OTHER_JOBS; job++) {
            int id = job + 1;
            act.fleet.runOtherJob(job, jobs.recorded("job " + job, () -> {
                begun.countDown();
                return begun.await(1, TimeUnit.MINUTES)
                        && app.transaction("transactionManager")
                                .execute(status -> app.jdbc.update("INSERT INTO tally VALUES (?, 1)", id) == 1);
            }));
        }
        act.results.addAll(jobs.finish());
    }

    /** These jobs wait for the row that the run has locked, and then for each other. */
    private static void shareRow(Act act) {
        CountDownLatch begun = new CountDownLatch(JOBS_ON_ONE_ROW);
        DataSource archive = act.leader().app().dataSource("archive");
        JdbcTemplate jdbc = new JdbcTemplate(archive);
        Leftovers.Gate jobs = new Leftovers.Gate();
        for (int job = 0; job < JOBS_ON_ONE_ROW; job++) {
            act.fleet.runOtherJob(
                    job,
                    jobs.recorded(
                            "job " + job,
                            () -> new TransactionTemplate(new JdbcTransactionManager(archive)).execute(status -> {
                                begun.countDown();
                                int total = jdbc.queryForObject("SELECT total FROM tally FOR UPDATE", Integer.class);
                                return jdbc.update("UPDATE tally SET total = ?", total + 100);
                            })));
        }
        eventually("the jobs have begun", () -> begun.getCount() == 0);
        act.afterRun(() -> act.results.addAll(jobs.finish()));
    }

    /** Both requests wait for the run in progress, and so cause one more. */
    private static void clickTwice(Act act) {
        act.fleet.jobs.runNow(Member.PROGRAM).join();
        act.fleet.jobs.runNow(Member.PROGRAM).join();
        act.afterRun(() -> {
            act.awaitRuns(2);
            eventually(
                    "no requested run is left",
                    () -> act.fleet.status(Member.PROGRAM),
                    job -> !job.runRequested()
                            && job.running().filter(JobRun::requested).isEmpty());
        });
    }
}
