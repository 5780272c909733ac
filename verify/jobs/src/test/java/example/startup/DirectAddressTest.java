package example.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import example.jobs.Database;
import io.mandate.election.Term;
import io.mandate.election.job.Unguarded;
import io.mandate.spring.boot.CurrentTerm;
import io.mandate.spring.boot.LeaderOnly;
import java.util.Map;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;

/** Session-guarded work behind PgBouncer in transaction mode. */
@Tag("servers")
@Timeout(120)
class DirectAddressTest {
    private final String pooled = Database.PGBOUNCER.create();
    private final String another = Database.POSTGRESQL.create();
    private final String direct = another.replaceFirst("/shop_\\w+", pooled.replaceFirst(".*(/shop_\\w+).*", "$1"));

    @EnableAutoConfiguration
    static class Shop {
        @LeaderOnly(required = true)
        public void lead(Runnable work) {
            work.run();
        }
    }

    static class Wrapped {
        @Bean
        DataSource dataSource(@Value("${spring.datasource.url}") String url) {
            return new LazyConnectionDataSourceProxy(new DriverManagerDataSource(url));
        }
    }

    private ConfigurableApplicationContext start(@Nullable String address, Class<?>... more) {
        return new SpringApplicationBuilder(Shop.class)
                .sources(more)
                .properties("spring.datasource.url=" + pooled, "spring.application.name=shop", "logging.level.root=off")
                .properties(address == null ? Map.of() : Map.of("mandate.jobs.direct.url", address))
                .run();
    }

    @Test
    void guardedWorkUsesTheDirectAddressAndAllElseThePooler() {
        try (var app = start(direct)) {
            JdbcTemplate jdbc = app.getBean(JdbcTemplate.class);
            ConnectionCallback<String> address =
                    connection -> connection.getMetaData().getURL();
            jdbc.execute("CREATE TABLE invoice (name TEXT)");

            app.getBean(Shop.class).lead(() -> {
                assertThat(jdbc.execute(address)).isEqualTo(direct);
                jdbc.update("INSERT INTO invoice VALUES ('leads')");
                Term term = CurrentTerm.get();
                Unguarded.run(() -> {
                    assertThat(jdbc.execute(address)).isEqualTo(pooled);
                    jdbc.update(
                            "UPDATE mandate_fence SET token = ? WHERE resource = 'sessions/shop'", term.token() + 1);
                });
                assertThat(catchThrowable(() -> jdbc.update("INSERT INTO invoice VALUES ('late')")))
                        .isNotNull();
            });

            assertThat(jdbc.execute(address)).isEqualTo(pooled);
            assertThat(jdbc.queryForList("SELECT name FROM invoice", String.class))
                    .containsExactly("leads");
        }
    }

    @Test
    void theStartupFailsWithoutAnAddressThatIsProvenToLeadToTheSameData() {
        new JdbcTemplate(new DriverManagerDataSource(direct)).execute("CREATE SCHEMA other");

        assertThatThrownBy(() -> start(null)).hasStackTraceContaining("'dataSource': set mandate.jobs.direct.url");
        assertThatThrownBy(() -> start(pooled)).hasStackTraceContaining("shares its sessions");
        assertThatThrownBy(() -> start(another)).hasStackTraceContaining("leads to another server");
        assertThatThrownBy(() -> start(direct + "&currentSchema=other"))
                .hasStackTraceContaining("leads to another server");
        assertThatThrownBy(() -> start(direct, Wrapped.class)).hasStackTraceContaining("may choose a tenant");
    }
}
