package example.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.fixtures.MySqlProcess;
import io.mandate.store.jdbc.Replication;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The startup on a MySQL with a binary log, which is its default. */
@Tag("servers")
@Timeout(120)
class ReplicationTest {
    private static void start(String url, String... properties) {
        new SpringApplicationBuilder(DirectAddressTest.Shop.class)
                .properties("spring.datasource.url=" + url, "spring.application.name=shop", "logging.level.root=off")
                .properties(properties)
                .run()
                .close();
    }

    @Test
    void aLoginThatCannotSeeReplicasMustDeclareThatNoCommitIsLost() throws Exception {
        String url = MySqlProcess.startMySql("--log-bin");
        JdbcTemplate admin = new JdbcTemplate(new DriverManagerDataSource(url));
        assertThat(admin.queryForObject("SELECT @@log_bin", Boolean.class)).isTrue();
        admin.batchUpdate("CREATE DATABASE shop", "CREATE USER shop", "GRANT ALL ON shop.* TO shop");
        String ofShop = url.replaceFirst("/\\w+\\?", "/shop?").replaceFirst("user=\\w+", "user=shop");

        start(url);
        assertThatThrownBy(() -> start(ofShop)).hasStackTraceContaining(Replication.DECLARATION);
        start(ofShop, Replication.DECLARATION);
    }
}
