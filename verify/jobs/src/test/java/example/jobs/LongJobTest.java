package example.jobs;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.testkit.StoreProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

@Tag("long")
class LongJobTest {
    private static final int FAULTS = 20;
    private static final int PIECES_BETWEEN_FAULTS = 15;

    private final String url = Database.MYSQL.create();
    private final JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(url));
    private final List<StoreProcess> processes = new ArrayList<>();

    @AfterEach
    void stop() throws IOException {
        for (StoreProcess process : processes) {
            process.close();
        }
    }

    @Test
    @Timeout(1_800)
    void eachPieceCommitsOnceThroughKillsAndFreezes() throws Exception {
        start();
        StoreProcess leader = await("bills 0.");
        start();
        for (int fault = 0; fault < FAULTS; fault++) {
            StoreProcess victim = leader;
            if (fault % 2 == 0) {
                victim.freeze();
                leader = awaitProgress();
                victim.thaw();
            } else {
                victim.kill();
                start();
                leader = awaitProgress();
            }
        }
        await("all are billed");

        assertThat(billed())
                .isEqualTo(IntStream.range(0, LongJob.PIECES).boxed().toList());
        long begun = processes.stream()
                .flatMap(process -> process.output().lines())
                .filter(line -> line.startsWith("bills "))
                .count();
        System.out.println(LongJob.PIECES + " pieces have committed of " + begun + " that were begun");
    }

    private List<Integer> billed() {
        return jdbc.queryForList("SELECT customer FROM invoice ORDER BY customer", Integer.class);
    }

    private StoreProcess awaitProgress() {
        return await("bills " + (billed().size() + PIECES_BETWEEN_FAULTS) + ".");
    }

    private StoreProcess await(String line) {
        return eventually(
                        "a process prints: " + line,
                        Duration.ofMinutes(4),
                        () -> processes.stream()
                                .filter(each -> each.output().contains(line))
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private void start() throws IOException {
        processes.add(Processes.start(LongJob.class, url, List.of("--spring.jpa.hibernate.ddl-auto=update")));
    }
}
