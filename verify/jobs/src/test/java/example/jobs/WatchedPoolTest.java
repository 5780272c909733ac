package example.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.spi.jdbc.WatchedDataSource;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadataProvider;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;

@Tag("slow")
class WatchedPoolTest {
    @Test
    void springBootStillFindsTheFiguresForTheGaugesOfThePool() throws SQLException {
        try (Shop shop = new Shop(Database.H2)) {
            DataSource pool = shop.context.getBean(DataSource.class);
            DataSourcePoolMetadataProvider provider = shop.context.getBean(DataSourcePoolMetadataProvider.class);
            assertThat(pool).isInstanceOf(WatchedDataSource.class);

            try (var borrowed = pool.getConnection()) {
                assertThat(borrowed.isClosed()).isFalse();
                for (DataSource each : List.of(pool, new LazyConnectionDataSourceProxy(pool))) {
                    assertThat(provider.getDataSourcePoolMetadata(each).getActive())
                            .isPositive();
                }
            }
        }
    }
}
