package io.mandate.bench.jobs;

import io.mandate.bench.jobs.Instances.Command;
import io.mandate.bench.page.Findings;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** The kill of a deployment's first JVM in the middle of a run, while its second JVM waits to take over. */
record Kill(Deployment deployment, Instant time) {
    static Kill inRun(Deployment deployment) throws InterruptedException {
        deployment.runs();
        deployment.tell(0, Command.HANG);
        deployment.jvms.get(0).await(0, "inside"::equals);
        deployment.tell(1, Command.WRITE);
        // The kill comes at any phase of the renewals.
        Thread.sleep(ThreadLocalRandom.current().nextLong(2_000, 2_500));
        Kill kill = new Kill(deployment, Instant.now());
        deployment.jvms.get(0).close();
        return kill;
    }

    /** Adds the time from the kill until a successor's first commit to the findings, or a note if there is none. */
    void awaitCommit(Findings findings, Duration timeout) throws InterruptedException, SQLException {
        Instant end = time.plus(timeout);
        while (deployment.tell(1, Command.COUNT) == 0 && Instant.now().isBefore(end)) {
            Thread.sleep(100);
        }
        Optional<Instant> commit = deployment.firstCommit();
        while (commit.isEmpty() && Instant.now().isBefore(end)) {
            Thread.sleep(100);
            commit = deployment.firstCommit();
        }
        if (commit.filter(time::isBefore).isPresent()) {
            findings.add(
                    deployment.subject(),
                    "kill",
                    Duration.between(time, commit.get()).toNanos() / 1e6);
        } else {
            findings.note(deployment.library.title + " has no sample of one kill, because "
                    + (commit.isPresent() ? "the instance was replaced before it." : "no successor has committed."));
        }
    }
}
