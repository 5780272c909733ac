package example.programs;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.support.CronTrigger;

/**
 * The moves that give repeating work to Spring's schedulers. Each routine writes once, when it first fires after its
 * gate has opened, and then ends.
 */
final class Routines {
    private static final Duration PERIOD = Duration.ofMillis(20);
    private static final CronTrigger EACH_SECOND = new CronTrigger("* * * * * *");

    private Routines() {}

    /** The run goes on when the task has fired, so the write is not that of the first firing. */
    static Object cron(Instance app) {
        return repeat(app, "cron", task -> scheduler(app).schedule(task, EACH_SECOND))
                .join();
    }

    /** The scheduler's only thread is busy until the gate opens, so the write is that of the first firing. */
    static Object cronThatFiresLate(Instance app) {
        ThreadPoolTaskScheduler busy = app.context.getBean("busyScheduler", ThreadPoolTaskScheduler.class);
        Tasks.occupy(busy, app.leftovers.routines);
        repeat(app, "first cron", task -> busy.schedule(task, EACH_SECOND));
        return "scheduled";
    }

    static Object periodic(Instance app) {
        repeat(app, "periodic", task -> scheduler(app).scheduleWithFixedDelay(task, PERIOD));
        return "scheduled";
    }

    /** As a poller does, which asks for its next turn until there is something to do. */
    static Object selfScheduling(Instance app) {
        Leftovers.Gate gate = app.leftovers.routines;
        Runnable write = gate.behind("poller", app.laterNote(app.jdbc, "poller"));
        ThreadPoolTaskScheduler scheduler = scheduler(app);
        Runnable poller = new Runnable() {
            @Override
            public void run() {
                if (gate.isOpen()) {
                    write.run();
                } else {
                    scheduler.schedule(this, Instant.now().plus(PERIOD));
                }
            }
        };
        scheduler.schedule(poller, Instant.now().plus(PERIOD));
        return "scheduled";
    }

    private static ThreadPoolTaskScheduler scheduler(Instance app) {
        return app.context.getBean("taskScheduler", ThreadPoolTaskScheduler.class);
    }

    /** Returns a future that completes at the first firing. */
    private static CompletableFuture<String> repeat(Instance app, String name, Function<Runnable, Future<?>> schedule) {
        Leftovers.Gate gate = app.leftovers.routines;
        Runnable write = gate.behind(name, app.laterNote(app.jdbc, name));
        CompletableFuture<String> fired = new CompletableFuture<>();
        CompletableFuture<Future<?>> scheduled = new CompletableFuture<>();
        AtomicBoolean hasWritten = new AtomicBoolean();
        scheduled.complete(schedule.apply(() -> {
            fired.complete("fired");
            if (gate.isOpen() && !hasWritten.getAndSet(true)) {
                scheduled.join().cancel(false);
                write.run();
            }
        }));
        return fired;
    }
}
