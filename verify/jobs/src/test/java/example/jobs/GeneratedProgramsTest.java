package example.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import example.jobs.Program.Route;
import example.jobs.Program.Verdict;
import io.mandate.election.job.UnguardedWriteException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each program has its effect once through a pause and a crash at every step, or its write is named. */
@Tag("servers")
class GeneratedProgramsTest {
    /** A program that holds takes seconds, so only one of those runs for each change. */
    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL"})
    void refusedProgramsAndOneThatHolds(Database database) {
        Program holding = new Program(true, true, Route.REQUIRED, true);
        run(
                database,
                Program.all().stream()
                        .filter(program -> program.route().expected == Verdict.REFUSED || program.equals(holding))
                        .toList());
    }

    @Tag("long")
    @Timeout(1_800)
    @ParameterizedTest
    @EnumSource
    void allPrograms(Database database) {
        run(database, Program.all());
    }

    private static void run(Database database, List<Program> programs) {
        Map<Verdict, Integer> verdicts = new EnumMap<>(Verdict.class);
        int trials = 0;
        int waits = 0;
        try (Shop shop = new Shop(database)) {
            for (Program program : programs) {
                Verdict verdict = Verdict.HOLDS;
                String finding = "";
                try {
                    // The check begins with two runs that it does not disturb.
                    AtomicInteger runs = new AtomicInteger();
                    var report = shop.verify(
                            program.job(),
                            pieces -> program.run(shop, pieces),
                            () -> program.assertEffect(shop, runs.incrementAndGet() > 2));
                    trials += report.trials();
                    waits += report.waits();
                } catch (AssertionError failed) {
                    finding = failed.getMessage();
                    verdict = failed.getCause() instanceof UnguardedWriteException ? Verdict.REFUSED : Verdict.NAMED;
                    assertThat(finding)
                            .as("%s", program)
                            .containsPattern("(?is)\"insert into invoice.*\".* example.jobs.");
                }
                assertThat(verdict).as("%s: %s", program, finding).isEqualTo(program.route().expected);
                if (verdict == Verdict.REFUSED) {
                    assertThat(shop.billed()).as("%s", program).doesNotContain(2);
                    assertThat(shop.billedByTenant()).as("%s", program).isEmpty();
                }
                verdicts.merge(verdict, 1, Integer::sum);
            }
        }
        System.out.printf(
                "%s: %d programs, %s, %d trials, %d waits%n", database, programs.size(), verdicts, trials, waits);
    }
}
