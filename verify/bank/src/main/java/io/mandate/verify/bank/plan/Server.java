package io.mandate.verify.bank.plan;

/** What the bank's pools connect to. */
public enum Server {
    POSTGRESQL,
    MYSQL,
    MARIADB,
    PGBOUNCER,
    PGPOOL;

    /** Whether the database is MySQL or MariaDB. Otherwise it is PostgreSQL. */
    public boolean isInnoDb() {
        return this == MYSQL || this == MARIADB;
    }
}
