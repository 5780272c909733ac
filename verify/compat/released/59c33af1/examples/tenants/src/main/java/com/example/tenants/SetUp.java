package com.example.tenants;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Creates the tables, and a schema for each tenant. The arguments are a JDBC URL and the number of tenants. */
public final class SetUp {
    private SetUp() {}

    public static void main(String[] arguments) {
        SingleConnectionDataSource connection = new SingleConnectionDataSource(arguments[0], true);
        JdbcTemplate database = new JdbcTemplate(connection);
        database.execute("CREATE TABLE tenant (name varchar(40) PRIMARY KEY, hour int)");
        database.execute("CREATE TABLE charge (charge_key char(36) PRIMARY KEY, tenant varchar(40), day bigint)");
        database.execute("CREATE TABLE mail (tenant varchar(40), day bigint)");
        for (int number = 0; number < Integer.parseInt(arguments[1]); number++) {
            String tenant = "tenant_" + number;
            database.execute("CREATE SCHEMA " + tenant);
            database.execute("CREATE TABLE " + tenant + ".invoice (day bigint)");
            database.update("INSERT INTO tenant VALUES (?, ?)", tenant, number % 24);
        }
        connection.destroy();
        System.out.println("The tenants are set up.");
    }
}
