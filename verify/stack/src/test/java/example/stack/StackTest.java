package example.stack;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.postgres.Postgres;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Takes the {@link Shop} from a release without Mandate to one with it, through a refresh, a freeze and a rolling
 * deployment, and back. A control without Mandate gets the same requests, and must have the same answers and rows.
 */
@Tag("slow")
@Timeout(1_200)
class StackTest {
    private static final String TOMCATS_POOL = "--spring.datasource.type=org.apache.tomcat.jdbc.pool.DataSource";
    private static final String VIRTUAL_THREADS = "--spring.threads.virtual.enabled=true";
    private static final String DONE = "SELECT job || ' ' || purchase FROM done ORDER BY 1";

    private final EmbeddedPostgres postgres = Postgres.start();
    private final List<ShopProcess> processes = new ArrayList<>();
    private final Site control;
    private final Site trial;
    private int purchases;

    /** A database, and the folder that its instances share. */
    private record Site(String url, JdbcTemplate jdbc, Path folder) {}

    StackTest(@TempDir Path folder) throws IOException {
        control = site("control", folder);
        trial = site("trial", folder);
        configure(30);
    }

    private Site site(String name, Path folder) throws IOException {
        new JdbcTemplate(postgres.getPostgresDatabase()).execute("CREATE DATABASE " + name);
        return new Site(
                postgres.getJdbcUrl("postgres", name),
                new JdbcTemplate(postgres.getDatabase("postgres", name)),
                Files.createDirectory(folder.resolve(name)));
    }

    private void configure(int days) throws IOException {
        for (Site site : List.of(control, trial)) {
            Files.writeString(site.folder.resolve("settings.properties"), "archive.days=" + days);
        }
    }

    private ShopProcess launch(Site site, boolean hasMandate, String... settings) throws IOException {
        processes.add(new ShopProcess(hasMandate, site.url, site.folder, settings));
        return processes.getLast();
    }

    @AfterEach
    void stop() throws IOException {
        for (ShopProcess process : processes) {
            process.close();
        }
        postgres.close();
    }

    @Test
    void requestsAndRowsEqualThoseOfTheControl() throws Exception {
        ShopProcess plain = launch(control, false);
        ShopProcess before = launch(trial, false).started();
        trade(plain.started(), before);

        ShopProcess first = launch(trial, true, TOMCATS_POOL).started();
        before.process.stop();
        ShopProcess second = launch(trial, true, VIRTUAL_THREADS);
        trade(plain, first);

        configure(90);
        compare(plain, first, "POST", "/actuator/refresh");
        assertThat(compare(plain, first, "GET", "/summary")).endsWith("after 90 days");
        second.started().request("POST", "/actuator/refresh", true);
        trade(plain, first);
        trade(plain, second);

        freezeInRun(plain, first, second);
        second.process.stop();
        trade(plain, first);

        first.process.stop();
        trade(plain, launch(trial, false, VIRTUAL_THREADS).started());

        assertThat(trial.jdbc.queryForList("SELECT DISTINCT job FROM run", String.class))
                .containsExactlyInAnyOrder("archive.run", "bill", "remind", "report");
        assertThat(trial.jdbc.queryForList("SELECT job, slot FROM run GROUP BY 1, 2 HAVING count(*) > 1"))
                .isEmpty();
        assertThat(second.process.output()).doesNotContain("CGLIB", "store-shares-pool");
    }

    /** Freezes the leader between a run's read and its write, until the other instance has done that work. */
    private void freezeInRun(ShopProcess plain, ShopProcess leader, ShopProcess other) throws Exception {
        Path held = trial.folder.resolve("held");
        Files.createFile(trial.folder.resolve("archive"));
        buy(plain, other);
        eventually("the run has read", () -> Files.exists(held));
        leader.process.freeze();
        awaitSameRows();

        Files.delete(held);
        leader.process.thaw();
        eventually(
                "the woken run fails",
                () -> leader.process.output().contains("this leader was replaced during the run"));
        trade(plain, leader);
    }

    private void trade(ShopProcess plain, ShopProcess instance) throws Exception {
        buy(plain, instance);
        assertThat(compare(plain, instance, "GET", "/summary")).startsWith("200 " + purchases + " purchases");
        assertThat(compare(plain, instance, "GET", "/actuator/health")).contains("UP");
        assertThat(instance.request("GET", "/summary", false)).isEqualTo("401");
        awaitSameRows();
    }

    private void buy(ShopProcess plain, ShopProcess instance) throws Exception {
        purchases++;
        assertThat(compare(plain, instance, "PUT", "/purchases/" + purchases + "/tea"))
                .isEqualTo("200 clerk has bought tea after 3 attempts; its price is cached: true");
    }

    private static String compare(ShopProcess plain, ShopProcess instance, String method, String path)
            throws Exception {
        String answer = instance.request(method, path, true);
        assertThat(answer).as(path).isEqualTo(plain.request(method, path, true));
        return answer;
    }

    private void awaitSameRows() {
        List<String> expected = eventually(
                "the control's four jobs have run",
                () -> control.jdbc.queryForList(DONE, String.class),
                rows -> rows.size() == 4 * purchases);
        eventually("the rows are " + expected, () -> trial.jdbc.queryForList(DONE, String.class), expected::equals);
    }
}
