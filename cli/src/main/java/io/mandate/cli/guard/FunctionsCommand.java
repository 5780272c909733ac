package io.mandate.cli.guard;

import io.mandate.cli.connect.StoreAddress;
import io.mandate.cli.exit.SettingException;
import io.mandate.election.guard.jdbc.GuardFunctions;
import java.io.PrintWriter;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code mandate guard functions}. */
@Command(
        name = "functions",
        description = "Install or print the SQL by which a program in any language passes the fence of a database.",
        footer = {"", "For instance:  mandate guard functions --print postgresql | psql -1"},
        mixinStandardHelpOptions = true)
final class FunctionsCommand implements Runnable {
    static final String DATABASE = "The database, as a JDBC URL. MANDATE_JDBC_USER, and MANDATE_JDBC_PASSWORD or"
            + " MANDATE_JDBC_PASSWORD_FILE, give the login.";

    static final String SCHEMA = "The schema of the guard's tables, or their database on MySQL (default: where the"
            + " connection finds them).";

    enum Product {
        POSTGRESQL,
        MYSQL,
        MARIADB
    }

    @Spec
    private CommandSpec spec;

    @Option(names = "--database", paramLabel = "URL", description = DATABASE)
    private @Nullable String database;

    @Option(
            names = "--print",
            paramLabel = "postgresql|mysql|mariadb",
            description = "Print a script for Flyway, psql or mysql instead.")
    private @Nullable Product product;

    @Option(names = "--liquibase", description = "With --print: a changelog for Liquibase.")
    private boolean liquibase;

    @Option(
            names = "--schema",
            paramLabel = "NAME",
            description = {SCHEMA, "The functions are installed there too."})
    private @Nullable String schema;

    @Override
    public void run() {
        try {
            installOrPrint();
        } catch (IllegalArgumentException refused) {
            throw new SettingException(String.valueOf(refused.getMessage()));
        }
    }

    private void installOrPrint() {
        PrintWriter out = spec.commandLine().getOut();
        if (product != null && database == null) {
            out.print(text(product == Product.POSTGRESQL ? GuardFunctions.POSTGRESQL : GuardFunctions.MYSQL));
        } else if (product == null && database != null && !liquibase) {
            if (schema == null) {
                GuardFunctions.install(open(database));
            } else {
                GuardFunctions.install(open(database), schema);
            }
            out.println("the guard's tables and functions are installed");
        } else {
            throw new SettingException("give either --database URL, or --print with or without --liquibase");
        }
        out.flush();
    }

    private String text(GuardFunctions functions) {
        if (schema == null) {
            return liquibase ? functions.liquibaseChangelog() : functions.script();
        }
        return liquibase ? functions.liquibaseChangelog(schema) : functions.script(schema);
    }

    static DataSource open(String url) {
        try {
            StoreAddress.requireDriver(url);
        } catch (IllegalArgumentException missing) {
            throw new SettingException("--database: " + missing.getMessage());
        }
        return UrlDataSource.of(url, System.getenv());
    }
}
