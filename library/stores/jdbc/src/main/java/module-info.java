/** Elections on a relational database: {@link io.mandate.store.jdbc.JdbcStore} is where to begin. */
module io.mandate.store.jdbc {
    requires transitive io.mandate.election;
    requires transitive java.sql;
    requires static transitive org.jspecify;
    requires org.slf4j;

    exports io.mandate.store.jdbc;

    provides io.mandate.election.store.StoreProvider with
            io.mandate.store.jdbc.JdbcStoreProvider;
}
