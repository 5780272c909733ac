package example.programs;

import io.mandate.election.Election;
import io.mandate.election.Run;
import io.mandate.election.store.LeaseStore;
import io.mandate.spring.boot.LeaderScheduled;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** An instance of a {@link Fleet}, with its jobs. Only a property says whether they are guarded. */
final class Member {
    static final String PROGRAM = "program";
    static final String FREQUENT = "frequent";

    /** While this is incomplete, the instance does not get beyond the stop of its web server. */
    final CompletableFuture<Boolean> requestsEnded = new CompletableFuture<>();

    private final Fleet fleet;
    private final CompletableFuture<Instance> app = new CompletableFuture<>();

    /** Keeps the frequent job from the pools during a program, since some moves need the same connection twice. */
    private final ReentrantLock pools = new ReentrantLock();

    Member(Fleet fleet, String name, boolean isGuarded, int otherJobs) {
        this.fleet = fleet;
        SpringApplicationBuilder builder = new SpringApplicationBuilder()
                .properties(
                        "mandate.candidate=" + name,
                        "mandate.drain-timeout=5m",
                        "spring.lifecycle.timeout-per-shutdown-phase=6m",
                        "logging.level.io.mandate.election.internal.jobs.driver.JobReports=error",
                        "spring.main.banner-mode=off")
                .initializers((GenericApplicationContext context) -> {
                    context.registerBean(LeaseStore.class, fleet.store::connect);
                    context.registerBean(WebServer.class, WebServer::new);
                    if (isGuarded) {
                        context.registerBean(MainJobs.class, MainJobs::new);
                    } else {
                        context.registerBean(UnguardedJobs.class, UnguardedJobs::new);
                    }
                    for (int job = 0; job < otherJobs; job++) {
                        if (isGuarded) {
                            context.registerBean("other" + job, OtherJob.class, OtherJob::new);
                        } else {
                            context.registerBean("other" + job, OtherUnguardedJob.class, OtherUnguardedJob::new);
                        }
                    }
                });
        // Spring Boot sets up the logging of the whole JVM at each start.
        synchronized (Member.class) {
            app.complete(new Instance(fleet.databases, builder));
        }
    }

    static String otherJob(int index) {
        return "other" + index + ".run";
    }

    Instance app() {
        return app.join();
    }

    ApplicationCandidates candidates() {
        return app().context.getBean(ApplicationCandidates.class);
    }

    Election election() {
        return candidates().in("").election().orElseThrow();
    }

    class MainJobs {
        @LeaderScheduled(name = PROGRAM, fixedRate = "100ms")
        void program(Run run) {
            pools.lock();
            try {
                fleet.dueIn(run).ifPresent(act -> act.run(Member.this, run));
            } finally {
                pools.unlock();
            }
        }

        @LeaderScheduled(name = FREQUENT, fixedDelay = "100ms")
        void frequent(Run run) {
            if (app.isDone() && pools.tryLock()) {
                try {
                    readDatabases();
                    fleet.hasUsedDatabases(run.term());
                } catch (RuntimeException failure) {
                    fleet.failures.add(FREQUENT + " threw " + failure);
                } finally {
                    Application.TENANT.remove();
                    pools.unlock();
                }
            }
        }

        /** Leaves out the schemas, so that a term's first use of them is by the tenants' tasks. */
        private void readDatabases() {
            read("dataSource");
            read("archive");
            for (String tenant : List.of("ash", "birch")) {
                Application.TENANT.set(tenant);
                read("tenants");
            }
        }

        private void read(String dataSource) {
            new JdbcTemplate(app().dataSource(dataSource)).queryForList("SELECT id FROM note");
        }
    }

    class UnguardedJobs extends MainJobs {
        @Override
        @LeaderScheduled(name = PROGRAM, fixedRate = "100ms", guarded = false)
        void program(Run run) {
            super.program(run);
        }

        @Override
        @LeaderScheduled(name = FREQUENT, fixedDelay = "100ms", guarded = false)
        void frequent(Run run) {
            super.frequent(run);
        }
    }

    class OtherUnguardedJob extends OtherJob {
        @Override
        @LeaderScheduled(cron = "@yearly", guarded = false)
        void run(Run run) {
            super.run(run);
        }
    }

    class OtherJob {
        @LeaderScheduled(cron = "@yearly")
        void run(Run run) {
            fleet.workOf(run).ifPresent(Runnable::run);
        }
    }

    /**
     * Stops after Mandate's candidates and before Spring's executors, and takes its time. Without it, Spring would drop
     * queued tasks by chance, and the control would have no certain result.
     */
    private final class WebServer implements SmartLifecycle {
        private volatile boolean isRunning;

        @Override
        public void start() {
            isRunning = true;
        }

        @Override
        public void stop() {
            requestsEnded.join();
            isRunning = false;
        }

        @Override
        public boolean isRunning() {
            return isRunning;
        }

        @Override
        public int getPhase() {
            return DEFAULT_PHASE - 1024;
        }
    }
}
