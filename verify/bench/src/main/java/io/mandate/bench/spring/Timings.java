package io.mandate.bench.spring;

import io.mandate.bench.page.Findings;
import java.util.List;

/** Times the work within jobs, and calls. The libraries take turns, each in its own JVM and its own database. */
final class Timings {
    private static final int ROUNDS_OF_WARM_UP = 3;
    private static final String[] THREAD_FOR_EACH_JOB = {"--spring.task.scheduling.pool.size=2"};

    private final Findings findings;
    private final int rounds;
    private final Instance mandate;
    private final Instance shedLock;
    private final Instance dbScheduler;

    private record Turn(Instance instance, String question) {}

    private Timings(Findings findings, int rounds, Instance mandate, Instance shedLock, Instance dbScheduler) {
        this.findings = findings;
        this.rounds = rounds;
        this.mandate = mandate;
        this.shedLock = shedLock;
        this.dbScheduler = dbScheduler;
    }

    static void measure(Findings findings, Database server, int rounds) throws Exception {
        try (Instance mandate = start(Form.FIRST_JOB, server.another(false).withLines(500));
                Instance shedLock = start(Form.SHEDLOCK, server.another(false).withLines(500));
                Instance dbScheduler =
                        start(Form.DB_SCHEDULER, server.another(false).withLines(500))) {
            Timings timings = new Timings(findings, rounds, mandate, shedLock, dbScheduler);
            for (String work : List.of("row 1000", "row 20", "side 400", "side 20", "read 500000", "read 1000")) {
                timings.inJobs(work);
            }
            for (String call : List.of("known", "new", "leader")) {
                timings.calls(call + " 1 300");
                timings.calls(call + " 100 10");
            }
        }
    }

    private static Instance start(Form form, Database database) throws Exception {
        return Instance.start(form, 0, Instance.NIGHTLY, database, THREAD_FOR_EACH_JOB);
    }

    private void inJobs(String work) throws InterruptedException {
        inTurn(List.of(
                new Turn(mandate, "unguarded " + work),
                new Turn(mandate, "job " + work),
                new Turn(mandate, "pieces " + work),
                new Turn(shedLock, "job " + work),
                new Turn(dbScheduler, "job " + work)));
    }

    private void calls(String call) throws InterruptedException {
        inTurn(List.of(new Turn(mandate, "call " + call), new Turn(shedLock, "call " + call)));
    }

    private void inTurn(List<Turn> turns) throws InterruptedException {
        for (int round = -ROUNDS_OF_WARM_UP; round < rounds; round++) {
            for (Turn turn : round % 2 == 0 ? turns : turns.reversed()) {
                double millis = turn.instance.ask(turn.question);
                if (round >= 0) {
                    findings.add(turn.instance.subject(), turn.question, millis);
                }
            }
        }
    }

    /** Counts the statements of calls, which follow each other so closely that those of an idle instance vanish. */
    static void count(Findings findings, Database server) throws Exception {
        for (Form form : List.of(Form.SHEDLOCK, Form.FIRST_JOB)) {
            try (Instance instance = start(form, server.another(true))) {
                for (String call : List.of("known", "new", "leader")) {
                    instance.ask("call " + call + " 1 50");
                    long before = instance.database().statements();
                    instance.ask("call " + call + " 1 200");
                    double statements = (double) (instance.database().statements() - before);
                    findings.add(instance.subject(), "statements of " + call, statements / 200);
                }
            }
        }
    }
}
