package example.programs;

import static org.assertj.core.api.Assertions.assertThat;

import example.jobs.Database;
import io.mandate.election.Term;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.SessionGuard;
import io.mandate.testkit.internal.StoppedTerm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Invariant J7 on generated programs. Each runs as a {@code @Scheduled} method without Mandate, and as a guarded job.
 * Then its leader is frozen before each statement and commit, while a successor reads from all databases.
 */
@Tag("servers")
@Timeout(3_000)
class UnchangedJobsTest {
    private static final int MOVES = Move.values().length;

    private long token;
    private int freezes;

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL"})
    void eachMoveIsUnchangedAndSomeAreFrozen(Database database) {
        List<Move> beyondTransactions =
                List.of(Move.SQL_COMMIT, Move.PROCEDURE, Move.DDL, Move.EXECUTOR, Move.JPA_UPDATE);
        verify(database, programs(MOVES + 10), List.of(beyondTransactions));
    }

    /** {@code -Dprograms} are compared, and {@code -Dfrozen} of them are frozen. */
    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL", "MARIADB"})
    void manyPrograms(Database database) {
        verify(
                database,
                programs(Integer.getInteger("programs", 300)),
                programs(Integer.getInteger("frozen", MOVES + 5)));
    }

    @Test
    void aLeaderThatFreezesWhileItCreatesTheTablesKeepsNobodyWaiting() {
        try (Instance app = new Instance(Database.POSTGRESQL, Application.GuardedJob.class)) {
            Runnable dropTables =
                    () -> app.admin("main").execute("DROP TABLE IF EXISTS mandate_fence, mandate_operation");

            assertThat(staleCommits(app, List.of(Move.AUTO_COMMIT), true, dropTables))
                    .isEmpty();
        }
    }

    private static List<List<Move>> programs(int count) {
        return IntStream.range(0, count).mapToObj(Move::program).toList();
    }

    private void verify(Database database, List<List<Move>> compared, List<List<Move>> frozen) {
        try (Instance plain = new Instance(database, Application.PlainJob.class);
                Instance guarded = new Instance(database, Application.GuardedJob.class)) {
            for (List<Move> program : compared) {
                Instance.Outcome expected = plain.runAsJob(program);
                assertThat(expected.results())
                        .as("only three moves fail by themselves")
                        .allMatch(result -> result.contains(" threw ")
                                == result.matches("(?s)(DUPLICATE_KEY|REQUIRES_NEW|READ_ONLY).*"));
                assertThat(guarded.runAsJob(program)).as("%s", program).isEqualTo(expected);
            }
            for (String name : guarded.direct.keySet()) {
                assertThat(guarded.admin(name).queryForList("SELECT resource FROM mandate_fence", String.class))
                        .contains("sessions/shop");
            }
            for (List<Move> program : frozen) {
                assertThat(staleCommits(guarded, program, true, () -> {}))
                        .as("the steps of %s after which the replaced leader has committed", program)
                        .isEmpty();
            }
            int withFence = freezes;
            long failing = frozen.stream()
                    .filter(program ->
                            !staleCommits(guarded, program, false, () -> {}).isEmpty())
                    .count();
            System.out.printf(
                    "%s: %d programs were the same; %d were frozen at %d steps without a stale commit; without the"
                            + " fence, %d of them made one%n",
                    database, compared.size(), frozen.size(), withFence, failing);
            assertThat(failing).isGreaterThan(frozen.size() / 2);
        }
    }

    /** Without the fence, the first step with a stale commit is enough. */
    private List<Integer> staleCommits(Instance app, List<Move> program, boolean isFenced, Runnable setUp) {
        List<Integer> stale = new ArrayList<>();
        for (int step = 1; isFenced || stale.isEmpty(); step++) {
            app.reset();
            setUp.run();
            Wire.Freeze freeze = app.wire.freezeBefore(step);
            Term term = nextTerm();
            CompletableFuture<List<String>> run = new CompletableFuture<>();
            new Thread(() -> run.complete(isFenced ? as(term, () -> app.run(program)) : app.run(program))).start();
            CompletableFuture.anyOf(freeze.reached(), run).join();
            if (run.isDone()) {
                app.wire.freezeBefore(0);
                break;
            }
            freezes++;
            Map<String, String> seen;
            try {
                as(nextTerm(), () -> readEachDatabase(app));
                seen = app.tables();
            } finally {
                freeze.thawed().complete(true);
            }
            run.join();
            if (!app.tables().equals(seen)) {
                stale.add(step);
            }
        }
        return stale;
    }

    private static List<String> readEachDatabase(Instance app) {
        return app.direct.values().stream()
                .flatMap(database -> new JdbcTemplate(JdbcJob.watch(database))
                        .queryForList("SELECT text FROM note", String.class).stream())
                .toList();
    }

    /** These terms never notice by themselves that they are over. */
    private Term nextTerm() {
        return StoppedTerm.of("frozen", "instance", ++token);
    }

    private static List<String> as(Term term, Callable<List<String>> work) {
        try {
            return SessionGuard.on().call(term, work);
        } catch (Exception failure) {
            throw new AssertionError(failure);
        }
    }
}
