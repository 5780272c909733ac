package example.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.job.Unguarded;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code JobChecks} holds a session-guarded job to the promise of that guard, and to no other. */
@Tag("slow")
@Timeout(600)
class CheckOfJobsAsTheyAreTest {
    @ParameterizedTest
    @EnumSource(names = {"H2", "POSTGRESQL"})
    void aJobThatIsNotIdempotentPassesAndAWriteOnAThreadOfItsOwnIsNamed(Database database) {
        try (Shop shop = new Shop(database)) {
            shop.jdbc.execute("CREATE TABLE audit (id INT)");

            var report = shop.verify(
                    "as-it-is",
                    pieces -> {
                        shop.insert(shop.jdbc, 1);
                        shop.services.saveLater(shop, true, 2).join();
                        Unguarded.run(() -> shop.jdbc.update("INSERT INTO audit VALUES (1)"));
                    },
                    1,
                    2);

            // Each step has two trials, but the number of steps varies: a new term polls until the old one's sessions
            // have lost their marks, and Mandate's background threads send queries.
            assertThat(report.trials()).isGreaterThan(report.steps());
            assertThatThrownBy(() -> shop.verify(
                            "as-it-is",
                            pieces -> {
                                shop.insert(shop.jdbc, 1);
                                CompletableFuture.runAsync(() -> shop.jdbc.update("DELETE FROM audit"), shop.pool)
                                        .join();
                            },
                            1))
                    .hasMessageContainingAll("commits after it was replaced", "\"DELETE FROM audit\" in example.jobs");
        }
    }
}
