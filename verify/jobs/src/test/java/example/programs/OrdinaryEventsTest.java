package example.programs;

import static org.assertj.core.api.Assertions.assertThat;

import example.jobs.Database;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Invariant J7 on an ordinary day: only a fault may cost a write. Generated programs run on two instances, and meet an
 * {@link Event} at a seeded moment. The control has the same jobs and the same event, but no guard. The results of all
 * moves and tasks, and the tables, must be equal.
 *
 * <p>No run or task outlasts the drain timeout here, because the guard may then refuse it.
 */
@Tag("slow")
@Timeout(3_000)
class OrdinaryEventsTest {
    @Test
    void noEventCostsAWrite() {
        verify(Database.POSTGRESQL, 0, Scenario.ROUND);
    }

    /**
     * Plays {@code -Dscenarios} seeds, from {@code -Dseed} on. This replays one seed:
     *
     * <pre>./dev test OrdinaryEventsTest#manyScenarios -Dseed=47 -Dscenarios=1</pre>
     */
    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL"})
    void manyScenarios(Database database) {
        verify(database, Integer.getInteger("seed", 0), Integer.getInteger("scenarios", 10 * Scenario.ROUND));
    }

    /** Scenarios share their instances, which are slow to start, until one fails. */
    private static void verify(Database database, int firstSeed, int count) {
        Deque<Scenario> scenarios = new ArrayDeque<>(IntStream.range(firstSeed, firstSeed + count)
                .mapToObj(Scenario::of)
                .toList());
        List<AssertionError> failures = new ArrayList<>();
        while (!scenarios.isEmpty()) {
            try (Fleet control = new Fleet(database, false);
                    Fleet guarded = new Fleet(database, true)) {
                while (!scenarios.isEmpty()) {
                    compare(scenarios.remove(), control, guarded);
                }
            } catch (AssertionError failure) {
                failure.printStackTrace(System.out);
                failures.add(failure);
            }
        }
        System.out.printf("%s: %d of %d scenarios were the same%n", database, count - failures.size(), count);
        assertThat(failures.stream().map(Throwable::getMessage)).isEmpty();
    }

    private static void compare(Scenario scenario, Fleet control, Fleet guarded) {
        System.out.println(scenario);
        CompletableFuture<Fleet.Outcome> without = play(scenario, control, "without the guard");
        CompletableFuture<Fleet.Outcome> with = play(scenario, guarded, "with the guard");
        Throwable failure = CompletableFuture.allOf(without, with)
                .handle((done, thrown) -> thrown)
                .join();
        if (failure != null) {
            throw new AssertionError(scenario + ", " + failure.getCause().getMessage(), failure.getCause());
        }
        assertThat(without.join().results()).as("the control of %s", scenario).allMatch(Instance::isAsIntended);
        assertThat(with.join().results())
                .as("the results of %s", scenario)
                .containsExactlyElementsOf(without.join().results());
        assertThat(with.join().tables())
                .as("the tables of %s", scenario)
                .isEqualTo(without.join().tables());
        assertThat(guarded.databases.admin("main").queryForList("SELECT resource FROM mandate_fence", String.class))
                .as("the guard is on")
                .contains("sessions/shop");
    }

    /** Both fleets play at the same time, since they mostly wait. */
    private static CompletableFuture<Fleet.Outcome> play(Scenario scenario, Fleet fleet, String name) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return fleet.play(scenario);
                    } catch (AssertionError | RuntimeException failure) {
                        throw new AssertionError(name + ": " + failure, failure);
                    }
                },
                work -> new Thread(work).start());
    }
}
