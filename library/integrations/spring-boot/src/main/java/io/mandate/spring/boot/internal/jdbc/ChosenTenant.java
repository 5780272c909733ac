package io.mandate.spring.boot.internal.jdbc;

import io.mandate.election.spi.jdbc.JobTenant;
import io.mandate.spring.boot.internal.jpa.HibernateTenants;
import java.sql.Connection;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * What has decided a thread's tenant. It leads back to that tenant without the application's thread-local.
 *
 * @param target where the routing of the data source has led; null if nowhere
 * @param key the answer of Hibernate's resolver; null if there was none
 */
record ChosenTenant(
        DataSource dataSource,
        @Nullable DataSource target,
        @Nullable HibernateTenants hibernate,
        @Nullable Object key) implements JobTenant {
    @Override
    public void inNew(Work work) throws Exception {
        if (hibernate != null && key != null && target == Tenants.target(dataSource, routing -> {})) {
            hibernate.inNewTransaction(key, work);
            return;
        }
        try (Connection connection =
                Objects.requireNonNull(target, "the routing has had no target").getConnection()) {
            boolean committedItself = connection.getAutoCommit();
            connection.setAutoCommit(false);
            try {
                work.run(connection);
                connection.commit();
            } catch (Exception failure) {
                connection.rollback();
                throw failure;
            } finally {
                connection.setAutoCommit(committedItself);
            }
        }
    }
}
