package example.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import example.jobs.Database;
import io.mandate.election.Term;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.SessionGuard;
import io.mandate.testkit.internal.StoppedTerm;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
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

    /** All that a job's user can observe. */
    private record Outcome(List<String> results, List<String> statements, Map<String, String> tables) {}

    private long token;
    private int freezes;

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL"})
    void eachMoveIsUnchangedAndSomeAreFrozen(Database database) {
        List<Move> beyondTransactions =
                List.of(Move.SQL_COMMIT, Move.PROCEDURE, Move.DDL, Move.EXECUTOR, Move.JPA_UPDATE);
        verify(database, programs(MOVES + 10), List.of(beyondTransactions));
    }

    /** {@code -Dprograms} are compared, and {@code -Dfrozen} of them are frozen, but for those with a routine. */
    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL", "MARIADB"})
    void manyPrograms(Database database) {
        verify(
                database,
                programs(Integer.getInteger("programs", 300)),
                programs(Integer.getInteger("frozen", MOVES + 5)).stream()
                        .filter(program -> Collections.disjoint(program, Move.ROUTINES))
                        .toList());
    }

    @Test
    void aLeaderThatFreezesWhileItCreatesTheTablesKeepsNobodyWaiting() {
        try (Databases databases = new Databases(Database.POSTGRESQL);
                Instance app = new Instance(databases, Application.GuardedJob.class)) {
            Runnable dropTables =
                    () -> databases.admin("main").execute("DROP TABLE IF EXISTS mandate_fence, mandate_operation");

            assertThat(staleCommits(app, List.of(Move.AUTO_COMMIT), true, dropTables))
                    .isEmpty();
        }
    }

    private static List<List<Move>> programs(int count) {
        return IntStream.range(0, count).mapToObj(Move::program).toList();
    }

    private void verify(Database database, List<List<Move>> compared, List<List<Move>> frozen) {
        try (Databases ofPlain = new Databases(database);
                Databases ofGuarded = new Databases(database);
                Instance plain = new Instance(ofPlain, Application.PlainJob.class);
                Instance guarded = new Instance(ofGuarded, Application.GuardedJob.class)) {
            assertSoftly(softly -> {
                for (List<Move> program : compared) {
                    Outcome expected = runAsJob(plain, program);
                    assertThat(expected.results()).allMatch(Instance::isAsIntended);
                    softly.assertThat(runAsJob(guarded, program))
                            .as("%s", program)
                            .isEqualTo(expected);
                }
            });
            for (String name : ofGuarded.direct.keySet()) {
                assertThat(ofGuarded.admin(name).queryForList("SELECT resource FROM mandate_fence", String.class))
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

    /** Runs a program in the scheduled method, and then what it has left behind, whose statements have no order. */
    private static Outcome runAsJob(Instance app, List<Move> program) {
        app.databases.reset();
        app.wire.statements.clear();
        Leftovers left = new Leftovers();
        List<String> results = new ArrayList<>(inNextRun(app, () -> app.run(program, left)));
        List<String> statements = new ArrayList<>(app.wire.statements);
        if (!left.tasks.isEmpty() || !left.routines.isEmpty()) {
            inNextRun(app, List::of);
            app.wire.statements.clear();
            results.addAll(left.tasks.finish());
            results.addAll(left.routines.finish());
            app.wire.statements.stream().sorted().forEach(statements::add);
        }
        return new Outcome(results, statements, app.databases.tables());
    }

    private static List<String> inNextRun(Instance app, Supplier<List<String>> work) {
        return CompletableFuture.supplyAsync(work, app.context.getBean(Application.Job.class).queued::add)
                .join();
    }

    /** Without the fence, the first step with a stale commit is enough. */
    private List<Integer> staleCommits(Instance app, List<Move> program, boolean isFenced, Runnable setUp) {
        List<Integer> stale = new ArrayList<>();
        for (int step = 1; isFenced || stale.isEmpty(); step++) {
            app.databases.reset();
            setUp.run();
            Wire.Freeze freeze = app.wire.freezeBefore(step);
            Term term = nextTerm();
            Leftovers left = new Leftovers();
            CompletableFuture<List<String>> run = CompletableFuture.supplyAsync(
                            () -> isFenced ? as(term, () -> app.run(program, left)) : app.run(program, left),
                            work -> new Thread(work).start())
                    .thenApplyAsync(results -> left.tasks.finish(), work -> new Thread(work).start());
            CompletableFuture.anyOf(freeze.reached(), run).join();
            if (run.isDone()) {
                app.wire.freezeBefore(0);
                break;
            }
            freezes++;
            Map<String, String> seen;
            try {
                as(nextTerm(), () -> readEachDatabase(app));
                seen = app.databases.tables();
            } finally {
                freeze.thawed().complete(true);
            }
            run.join();
            if (!app.databases.tables().equals(seen)) {
                stale.add(step);
            }
        }
        return stale;
    }

    private static List<String> readEachDatabase(Instance app) {
        return app.databases.direct.values().stream()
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
