package io.mandate.bench.spring;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** What an instance has used and done. The statements are those of all instances on its database. */
record Usage(double seconds, double cpuMillis, double statements, double runs) {
    /** Observes the instances side by side. */
    static List<Usage> during(Duration time, List<Instance> instances) throws IOException, InterruptedException {
        List<Usage> before = now(instances);
        Thread.sleep(time);
        List<Usage> after = now(instances);
        List<Usage> used = new ArrayList<>();
        for (Usage first : before) {
            Usage last = after.get(used.size());
            used.add(new Usage(
                    last.seconds - first.seconds,
                    last.cpuMillis - first.cpuMillis,
                    last.statements - first.statements,
                    last.runs - first.runs));
        }
        return used;
    }

    private static List<Usage> now(List<Instance> instances) throws IOException, InterruptedException {
        List<Usage> all = new ArrayList<>();
        for (Instance instance : instances) {
            all.add(new Usage(
                    System.nanoTime() / 1e9,
                    instance.ask("cpu"),
                    (double) instance.database().statements(),
                    instance.ask("runs")));
        }
        return all;
    }
}
