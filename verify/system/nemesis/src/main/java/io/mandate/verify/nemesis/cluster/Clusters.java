package io.mandate.verify.nemesis.cluster;

import io.mandate.verify.nemesis.rig.Seeds;
import io.mandate.verify.result.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Runs scenarios of clusters, one after the other. */
public final class Clusters {
    private Clusters() {}

    public static List<Result> run(String server, Seeds seeds, Path results, Path scratch) throws IOException {
        Subject subject = Subject.valueOf(server.toUpperCase(Locale.ROOT));
        List<Scenario> scenarios =
                seeds.all().stream().map(seed -> Scenario.of(seed, subject)).toList();
        // A server that is missing is named now, and not after an hour.
        subject.binary();
        if (scenarios.stream().anyMatch(Scenario::upgrades)) {
            Subject.RELEASED.binary();
        }
        Workshop workshop = new Workshop(subject, Network.create(), scratch);
        List<Result> all = new ArrayList<>();
        for (Scenario scenario : scenarios) {
            Result result = Result.once(
                    results.resolve("clusters/" + server + "/seed-" + scenario.seed()),
                    (empty, directory) -> new ScenarioRun(scenario, empty, directory).run(workshop));
            result.print("seed " + scenario.seed(), scenario.toString(), System.out);
            all.add(result);
        }
        return all;
    }
}
