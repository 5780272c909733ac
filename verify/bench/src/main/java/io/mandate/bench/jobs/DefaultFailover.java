package io.mandate.bench.jobs;

import io.mandate.bench.jobs.Instances.Command;
import io.mandate.bench.page.Findings;
import io.mandate.postgres.Postgres;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures how long a job waits after a kill in a run, with each library's default settings. ShedLock is left out,
 * because its {@code lockAtMostFor} has no default.
 */
public final class DefaultFailover {
    private static final int KILLS = 3;
    private static final Duration COMMIT_TIMEOUT = Duration.ofMinutes(45);

    private DefaultFailover() {}

    /** A short run leaves db-scheduler out, which needs more than half an hour. */
    public static void measure(Findings findings, boolean isShort) throws Exception {
        try (EmbeddedPostgres postgres = Postgres.start(builder -> builder.setServerConfig("fsync", "on")
                .setServerConfig("synchronous_commit", "on")
                .setServerConfig("track_commit_timestamp", "on"))) {
            for (int left = isShort ? 1 : KILLS; left > 0; left--) {
                killSideBySide(findings, postgres, JobLibrary.MANDATE, 1);
            }
            if (!isShort) {
                killSideBySide(findings, postgres, JobLibrary.DB_SCHEDULER, KILLS);
            }
        }
    }

    private static void killSideBySide(Findings findings, EmbeddedPostgres postgres, JobLibrary library, int count)
            throws Exception {
        List<Deployment> deployments = new ArrayList<>();
        try {
            List<Kill> kills = new ArrayList<>();
            while (kills.size() < count) {
                Deployment deployment = new Deployment(postgres, library, 10, List.of(1, 2));
                deployments.add(deployment);
                deployment.tell(0, Command.UNTUNE);
                deployment.tell(1, Command.UNTUNE);
                kills.add(Kill.inRun(deployment));
            }
            for (Kill kill : kills) {
                kill.awaitCommit(findings, COMMIT_TIMEOUT);
            }
        } finally {
            deployments.forEach(Deployment::close);
        }
    }
}
