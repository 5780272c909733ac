package io.mandate.bench.page;

import static io.mandate.bench.page.Cells.spread;
import static io.mandate.verify.report.Series.show;

import io.mandate.verify.report.Series;
import io.mandate.verify.report.Table;
import java.util.List;
import java.util.stream.Stream;

/** The section of the page on Spring Boot applications: one table, with a row for each form, input and database. */
final class SpringSection {
    private static final List<String> DATABASES = List.of("PostgreSQL", "MySQL");
    private static final List<String> POSTGRESQL = DATABASES.subList(0, 1);
    private static final String FIRST_JOB = "@LeaderOnly";
    private static final String GUARDED_JOB = "@GuardedJob";

    private final Findings found;
    private final Table table =
            new Table("what is measured", "database", "ShedLock", "db-scheduler", "Mandate", "ratio");

    private SpringSection(Findings found) {
        this.found = found;
    }

    static Section of(Findings found) {
        SpringSection section = new SpringSection(found);
        section.work(FIRST_JOB, "job");
        section.runs(FIRST_JOB);
        section.work(GUARDED_JOB, "pieces");
        section.runs(GUARDED_JOB);
        section.calls("`@WithLock`, a known key", "known");
        section.calls("`@WithLock`, a new key", "new");
        section.calls("a call of `@LeaderOnly`", "leader");
        section.application(1, "one job");
        section.application(100, "100 jobs");
        for (String database : DATABASES) {
            section.noteCostOfGuard(database);
        }
        return new Section(section.table);
    }

    private void work(String form, String job) {
        String units = job.equals("job") ? "transactions" : "pieces";
        for (String[] work : new String[][] {
            {"row 20", "20 " + units + " in a row"},
            {"row 1000", "1,000 " + units + " in a row"},
            {"side 20", "20 " + units + " side by side"},
            {"side 400", "400 " + units + " side by side"},
            {"read 1000", "reading 1,000 rows"},
            {"read 500000", "reading 500,000 rows"}
        }) {
            rows("`" + form + "`: ms for " + work[1], DATABASES, 0, "job " + work[0], FIRST_JOB, job + " " + work[0]);
        }
    }

    private void runs(String form) {
        String label = "`" + form + "`: ";
        rows(label + "ms of CPU time of an empty run, one a second", DATABASES, 1, "run cpu", form, "run cpu");
        rows(label + "ms of CPU time of an empty run, ten a second", DATABASES, 10, "run cpu", form, "run cpu");
        String statements = "writing run statements";
        rows(label + "statements of a run with one `INSERT`", POSTGRESQL, 1, statements, form, statements);
        rows(label + "seconds from a kill until a commit", POSTGRESQL, 1, "kill", form, "kill");
    }

    private void calls(String label, String call) {
        rows(label + ": ms with one update", DATABASES, 0, "call " + call + " 1 300");
        rows(label + ": ms with 100 updates", DATABASES, 0, "call " + call + " 100 10");
        rows(label + ": statements with one update", POSTGRESQL, 0, "statements of " + call);
    }

    private void application(int jobs, String label) {
        rows(label + ": ms of startup", DATABASES, jobs, "startup");
        rows(label + ": ms of CPU time a second of the idle leader", DATABASES, jobs, "idle 0");
        rows(label + ": the same of the next candidate", DATABASES, jobs, "idle 1");
        rows(label + ": the same of the third instance", DATABASES, jobs, "idle 2");
        rows(label + ": statements a second of three idle instances", POSTGRESQL, jobs, "idle statements");
        rows(label + ": ms of the console's first view", DATABASES, jobs, "first view", "the console", "first view");
    }

    private void rows(String label, List<String> databases, int jobs, String quantity) {
        rows(label, databases, jobs, quantity, FIRST_JOB, quantity);
    }

    private void rows(String label, List<String> databases, int jobs, String ofPeers, String form, String ofMandate) {
        for (String database : databases) {
            List<Series> peers = Stream.of("ShedLock", "db-scheduler")
                    .map(peer -> series(database, peer, jobs, ofPeers))
                    .toList();
            Series mandate = series(database, form, jobs, ofMandate);
            String ratio = peers.stream()
                    .filter(peer -> peer.median() > 0)
                    .map(Series::median)
                    .min(Double::compare)
                    .map(best -> show(mandate.median() / best, ""))
                    .orElse("");
            table.row(
                    database.equals(databases.getFirst()) ? label : "",
                    database,
                    peers.stream().map(peer -> peer.values().isEmpty() ? "" : show(peer.median(), "")),
                    spread(mandate, ""),
                    ratio);
        }
    }

    private void noteCostOfGuard(String database) {
        List<String> ratios = Stream.of("row 1000", "read 500000")
                .map(work -> Cells.paired(
                        found.inOrder(database + ", " + FIRST_JOB + ", 0", "unguarded " + work),
                        found.inOrder(database + ", " + FIRST_JOB + ", 0", "job " + work),
                        (without, with) -> with / without,
                        ""))
                .toList();
        found.note("On " + database + ", against `guarded = false` in the same JVM, the 1,000 transactions of"
                + " `@LeaderOnly` take " + ratios.get(0) + " times as long, and the 500,000 rows " + ratios.get(1)
                + ".");
    }

    private Series series(String database, String form, int jobs, String quantity) {
        return found.series(database + ", " + form + ", " + jobs, quantity);
    }
}
