package io.mandate.bench.jobs;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.SchedulerBuilder;
import com.github.kagkarlsson.scheduler.task.ExecutionComplete;
import com.github.kagkarlsson.scheduler.task.helper.RecurringTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.Schedule;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.store.LeaseStore;
import io.mandate.store.jdbc.JdbcStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.springframework.jdbc.core.JdbcTemplate;

/** Starts the jobs of one instance through a library's plain API. */
enum JobLibrary {
    DB_SCHEDULER("db-scheduler", """
            CREATE TABLE scheduled_tasks (task_name text, task_instance text, task_data bytea,
              execution_time timestamptz NOT NULL, picked boolean NOT NULL, picked_by text, last_success timestamptz,
              last_failure timestamptz, consecutive_failures int, last_heartbeat timestamptz, version bigint NOT NULL,
              priority smallint, PRIMARY KEY (task_name, task_instance));
            CREATE INDEX ON scheduled_tasks (execution_time);
            CREATE INDEX ON scheduled_tasks (last_heartbeat)""") {
        // The fewest that db-scheduler allows.
        private static final int MISSED_HEARTBEATS = 4;

        @Override
        AutoCloseable start(DataSource pool, Plan plan) {
            List<RecurringTask<Void>> tasks = plan.jobs().stream()
                    .map(job -> Tasks.recurring(job.name(), new Slots(job))
                            .onDeadExecutionRevive()
                            .execute((task, context) -> job.runOn(pool)))
                    .toList();
            SchedulerBuilder builder = Scheduler.create(pool).startTasks(tasks);
            if (plan.isTuned()) {
                builder.heartbeatInterval(Plan.TUNED.dividedBy(MISSED_HEARTBEATS))
                        .missedHeartbeatsLimit(MISSED_HEARTBEATS)
                        .pollingInterval(Duration.ofMillis(100));
            } else if (!plan.jobs().get(0).period().equals(Plan.RARELY)) {
                builder.pollingInterval(Duration.ofSeconds(1));
            }
            Scheduler scheduler = builder.build();
            scheduler.start();
            return scheduler::stop;
        }

        // Each poll would otherwise fetch the due tasks that no instance has, and log them.
        @Override
        Optional<String> removalOfJobs() {
            return Optional.of("TRUNCATE scheduled_tasks");
        }
    },

    SHEDLOCK("ShedLock", """
            CREATE TABLE shedlock (name varchar(64) PRIMARY KEY, lock_until timestamp NOT NULL,
              locked_at timestamp NOT NULL, locked_by varchar(255) NOT NULL)""") {
        @Override
        AutoCloseable start(DataSource pool, Plan plan) {
            LockProvider locks = new JdbcTemplateLockProvider(JdbcTemplateLockProvider.Configuration.builder()
                    .withJdbcTemplate(new JdbcTemplate(pool))
                    .usingDbTime()
                    .build());
            ScheduledExecutorService timer = Executors.newScheduledThreadPool(plan.isTuned() ? 2 : 1);
            for (Plan.Job job : plan.jobs()) {
                Duration atMost = plan.isTuned() ? Plan.TUNED : job.period();
                Runnable attempt =
                        () -> locks.lock(new LockConfiguration(Instant.now(), job.name(), atMost, atMost.dividedBy(2)))
                                .ifPresent(lock -> {
                                    HeldLock held = new HeldLock(lock);
                                    if (plan.isTuned()) {
                                        held.keepAlive(timer);
                                    }
                                    job.runOn(pool);
                                    held.unlock();
                                });
                timer.scheduleAtFixedRate(
                        attempt,
                        job.millisToNextSlot(System.currentTimeMillis()),
                        job.period().toMillis(),
                        TimeUnit.MILLISECONDS);
            }
            return timer::shutdownNow;
        }
    },

    MANDATE("Mandate", "") {
        @Override
        AutoCloseable start(DataSource pool, Plan plan) {
            LeaseStore store = JdbcStore.on(pool);
            ElectionBuilder builder =
                    Election.on(store).runtime(ElectionRuntime.create()).name(plan.name());
            Election election = (plan.isTuned() ? builder.ttl(Plan.TUNED) : builder).join();
            for (Plan.Job job : plan.jobs()) {
                Plan.Work write = job.write();
                JdbcJob.start(election, job.name(), Schedule.fixedRate(job.period()), pool, (connection, slot) -> {
                    if (write != null) {
                        write.run(connection);
                    }
                    job.ran().run();
                });
            }
            return () -> {
                election.close();
                store.close();
            };
        }
    },

    NONE("a bare pool", "") {
        @Override
        AutoCloseable start(DataSource pool, Plan plan) {
            return () -> {};
        }
    };

    static final List<JobLibrary> COMPARED = List.of(DB_SCHEDULER, SHEDLOCK, MANDATE);

    final String title;

    /** The statements that create what the library does not create itself. */
    final String tables;

    JobLibrary(String title, String tables) {
        this.title = title;
        this.tables = tables;
    }

    /** Returns what stops the jobs. */
    abstract AutoCloseable start(DataSource pool, Plan plan);

    /** The statement that removes stopped jobs, if the library would go on working for them. */
    Optional<String> removalOfJobs() {
        return Optional.empty();
    }

    private record Slots(Plan.Job job) implements com.github.kagkarlsson.scheduler.task.schedule.Schedule {
        @Override
        public Instant getNextExecutionTime(ExecutionComplete last) {
            long doneMillis = last.getTimeDone().toEpochMilli();
            return Instant.ofEpochMilli(doneMillis + job.millisToNextSlot(doneMillis));
        }

        @Override
        public boolean isDeterministic() {
            return true;
        }
    }

    /**
     * ShedLock's own keep-alive refuses locks of less than 30 s, so this one extends a lock three times in its life.
     */
    private static final class HeldLock {
        private SimpleLock lock;
        private boolean isHeld = true;

        HeldLock(SimpleLock lock) {
            this.lock = lock;
        }

        void keepAlive(ScheduledExecutorService timer) {
            timer.schedule(() -> extend(timer), Plan.TUNED.toMillis() / 3, TimeUnit.MILLISECONDS);
        }

        private synchronized void extend(ScheduledExecutorService timer) {
            if (isHeld) {
                lock = lock.extend(Plan.TUNED, Duration.ZERO).orElseThrow();
                keepAlive(timer);
            }
        }

        synchronized void unlock() {
            isHeld = false;
            lock.unlock();
        }
    }
}
