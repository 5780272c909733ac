package io.mandate.bench.spring;

import io.mandate.bench.page.Findings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Measures the startup of applications, and their CPU time and statements while they idle and while jobs run. */
final class Costs implements AutoCloseable {
    private static final List<Form> FORMS = List.of(Form.SHEDLOCK, Form.DB_SCHEDULER, Form.FIRST_JOB);
    private static final int INSTANCES = 3;

    private final List<Instance> instances = new ArrayList<>();

    private Costs() {}

    /** The first instance of each application leads, and the second is the next candidate. */
    static void ofIdling(Findings findings, Database server, Duration time) throws Exception {
        try (Costs costs = new Costs()) {
            for (int jobs : List.of(1, 100)) {
                for (Form form : FORMS) {
                    Database database = server.another(true);
                    for (int i = 0; i < INSTANCES; i++) {
                        Instance instance = costs.start(form, jobs, Instance.NIGHTLY, database);
                        findings.add(instance.subject(), "startup", instance.ask("startup"));
                    }
                }
            }
            Thread.sleep(time.dividedBy(2));
            List<Usage> used = Usage.during(time, costs.instances);
            for (int i = 0; i < used.size(); i++) {
                String subject = costs.instances.get(i).subject();
                Usage usage = used.get(i);
                findings.add(subject, "idle " + i % INSTANCES, usage.cpuMillis() / usage.seconds());
                findings.add(subject, "idle statements", usage.statements() / usage.seconds());
            }
        }
    }

    /** A run costs what an instance uses beyond its twin, which has the same jobs but never runs them. */
    static void ofRuns(Findings findings, Database server, Duration time) throws Exception {
        try (Costs costs = new Costs()) {
            for (Form form : List.of(Form.SHEDLOCK, Form.DB_SCHEDULER, Form.FIRST_JOB, Form.GUARDED_JOB)) {
                costs.start(form, 1, Instance.NIGHTLY, server.another(true));
                costs.start(form, 1, Instance.EACH_SECOND, server.another(true));
                costs.start(form, 10, Instance.EACH_SECOND, server.another(true));
            }
            Thread.sleep(time.dividedBy(2));
            costs.compare(findings, "run", time);
            if (server.isPostgres()) {
                for (Instance instance : costs.instances) {
                    instance.ask("body WRITES");
                }
                Thread.sleep(time.dividedBy(10));
                costs.compare(findings, "writing run", time.dividedBy(3));
            }
        }
    }

    private void compare(Findings findings, String quantity, Duration time) throws Exception {
        List<Usage> used = Usage.during(time, instances);
        for (int i = 0; i < used.size(); i++) {
            Usage idle = used.get(i - i % 3);
            Usage busy = used.get(i);
            if (i % 3 > 0) {
                String subject = instances.get(i).subject();
                findings.add(subject, quantity + " cpu", (busy.cpuMillis() - idle.cpuMillis()) / busy.runs());
                findings.add(subject, quantity + " statements", (busy.statements() - idle.statements()) / busy.runs());
            }
        }
    }

    private Instance start(Form form, int jobs, String cron, Database database) throws Exception {
        instances.add(Instance.start(form, jobs, cron, database));
        return instances.getLast();
    }

    @Override
    public void close() {
        instances.forEach(Instance::close);
    }
}
