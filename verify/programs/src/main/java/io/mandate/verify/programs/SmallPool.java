package io.mandate.verify.programs;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.Election;
import io.mandate.election.store.LeaseStore;
import io.mandate.store.jdbc.JdbcOptions;
import io.mandate.store.jdbc.JdbcStore;
import java.sql.Connection;

/** A leader works with one connection, which its pool has opened and which is all that the database allows. */
final class SmallPool {
    private SmallPool() {}

    public static void main(String[] args) throws Exception {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(args[0]);
            pool.setMaximumPoolSize(1);
            pool.getConnection().close();
            try (LeaseStore store = JdbcStore.on(pool, JdbcOptions.DEFAULT.timeout(Programs.TIMEOUT));
                    Election election = Programs.shop(store).join()) {
                election.runWhileLeading(term -> {
                    try (Connection connection = pool.getConnection()) {
                        System.out.println("the leader has a connection: " + connection.isValid(0));
                    }
                });
            }
        }
    }
}
