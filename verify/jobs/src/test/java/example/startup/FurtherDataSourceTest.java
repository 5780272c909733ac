package example.startup;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.jobs.Database;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The startup beside a second database, whose login may not create the guard's tables. */
@Tag("servers")
@Timeout(120)
class FurtherDataSourceTest {
    static class Sources {
        @Bean
        @Primary
        DataSource own() {
            return new DriverManagerDataSource(Database.H2.create());
        }

        @Bean
        DataSource warehouse(@Value("${warehouse}") String url) {
            return new DriverManagerDataSource(url);
        }
    }

    private static void start(String url, String... properties) {
        new SpringApplicationBuilder(DirectAddressTest.Shop.class, Sources.class)
                .properties("warehouse=" + url, "spring.application.name=shop", "logging.level.root=off")
                .properties(properties)
                .run()
                .close();
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL"})
    void aLoginThatWritesNeedsTheTablesOrMustBeLeftOut(Database database) {
        String url = database.create();
        String name = url.replaceFirst(".*/(shop_\\w+).*", "$1");
        String limited = url.replaceFirst("user=\\w+", "user=" + name);
        String tables = database == Database.MYSQL ? name + ".*" : "stock";
        JdbcTemplate admin = new JdbcTemplate(new DriverManagerDataSource(url));
        admin.batchUpdate(
                "CREATE TABLE stock (id INT)", "CREATE USER " + name, "GRANT SELECT ON " + tables + " TO " + name);

        start(url);
        start(limited);
        admin.execute("GRANT INSERT ON " + tables + " TO " + name);
        assertThatThrownBy(() -> start(limited)).hasStackTraceContaining("unguarded-data-sources");
        start(limited, "mandate.jobs.unguarded-data-sources=warehouse");

        assertThatThrownBy(() -> admin.execute("SELECT * FROM mandate_fence")).isInstanceOf(DataAccessException.class);
    }
}
