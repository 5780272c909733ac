package io.mandate.store.jdbc;

import java.nio.file.Path;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The guard on SQLite, on H2 in the mode that differs most, and on each {@link StandIn}. */
class DialectGuardTest {
    private abstract static class On extends DialectGuardConformance {
        private final DataSource database;

        On(DataSource database) {
            this.database = database;
        }

        @Override
        DataSource database() {
            return database;
        }
    }

    @Nested
    class Oracle extends On {
        Oracle() throws SQLException {
            super(new Disguise(StandIn.ORACLE).source());
        }
    }

    @Nested
    class SqlServer extends On {
        SqlServer() throws SQLException {
            super(new Disguise(StandIn.SQL_SERVER).source());
        }
    }

    @Nested
    class Db2 extends On {
        Db2() throws SQLException {
            super(new Disguise(StandIn.DB2).source());
        }
    }

    @Nested
    class H2WithoutEmptyTexts extends On {
        H2WithoutEmptyTexts() {
            super(Server.at(StandIn.h2("Oracle")));
        }
    }

    @Nested
    class Sqlite extends On {
        Sqlite(@TempDir Path directory) {
            super(Server.at("jdbc:sqlite:" + directory.resolve("db") + "?busy_timeout=20000&synchronous=OFF"));
        }
    }

    @Nested
    @Tag("integration")
    @Tag("servers")
    class Cockroach extends On {
        Cockroach() throws SQLException {
            super(new Disguise(StandIn.COCKROACHDB).source());
        }
    }

    @Nested
    @Tag("integration")
    @Tag("servers")
    class PostgresWithCursors extends On {
        PostgresWithCursors() {
            super(Server.at(Server.POSTGRESQL.url() + "&defaultRowFetchSize=1"));
        }

        @Override
        protected boolean overtakesFrozenWriter() {
            return true;
        }
    }

    @Nested
    @Tag("integration")
    @Tag("servers")
    class MariaDbWithoutEmptyTexts extends On {
        MariaDbWithoutEmptyTexts() {
            super(Server.at(Server.MARIADB.url() + GuardSettingsTest.EMPTY_IS_NULL));
        }

        @Override
        protected boolean overtakesFrozenWriter() {
            return true;
        }
    }

    /** The driver then counts the rows that have changed, and not those that match. */
    @Nested
    @Tag("integration")
    @Tag("servers")
    @Tag("long")
    class MariaDbWithAffectedRows extends On {
        MariaDbWithAffectedRows() {
            super(Server.at(Server.MARIADB.url() + "&useAffectedRows=true"));
        }

        @Override
        protected boolean overtakesFrozenWriter() {
            return true;
        }
    }

    @Nested
    @Tag("integration")
    @Tag("servers")
    @Tag("long")
    class MySql extends On {
        MySql() {
            super(Server.MYSQL.pool());
        }

        @Override
        protected boolean overtakesFrozenWriter() {
            return true;
        }
    }
}
