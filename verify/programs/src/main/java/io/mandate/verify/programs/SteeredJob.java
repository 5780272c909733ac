package io.mandate.verify.programs;

import io.mandate.election.Election;
import io.mandate.election.JobStatus;
import io.mandate.election.Jobs;
import io.mandate.election.Schedule;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** An operator pauses a job and requests a run, which hangs until its time limit. */
final class SteeredJob {
    private SteeredJob() {}

    public static void main(String[] args) throws Exception {
        try (LeaseStore store = Programs.open(args[0]);
                Election election = Programs.shop(store).join()) {
            election.schedule(Schedule.fixedDelay(Duration.ofDays(1)))
                    .name("report")
                    .timeLimit(Duration.ofMillis(100))
                    .start((term, slot) -> new CountDownLatch(1).await());
            Jobs jobs = Jobs.of(store, "shop");
            Programs.await(() -> !jobs.list().get().isEmpty());

            jobs.pause("report").get();
            jobs.runNow("report").get();
            Programs.await(() -> jobs.status("report").get().lastRun().isPresent());

            JobStatus job = jobs.status("report").get();
            System.out.println("paused: " + job.paused() + ", runs: " + job.runs() + ", failures: " + job.failures());
            System.out.println(
                    "the requested run: " + job.lastRun().orElseThrow().result());
        }
    }
}
