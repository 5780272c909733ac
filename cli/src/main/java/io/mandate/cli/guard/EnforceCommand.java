package io.mandate.cli.guard;

import io.mandate.cli.arguments.DurationConverter;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.exit.SettingException;
import io.mandate.election.guard.jdbc.Enforcement;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mandate guard enforce}. */
@Command(
        name = "enforce",
        mixinStandardHelpOptions = true,
        description = {
            "Make PostgreSQL refuse writes to a table that bypass the guard.",
            "It replaces the table's earlier enforcement, and protects against mistakes, not against the table's owner."
        })
final class EnforceCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "TABLE", description = "The table, as invoice or billing.invoice.")
    private String table;

    @Option(
            names = "--resource",
            paramLabel = "NAME",
            description = "A resource whose fence permits writes; repeatable.")
    private List<String> resources = new ArrayList<>();

    @Option(
            names = "--resource-prefix",
            paramLabel = "PREFIX",
            description = "Stands for all resources that begin so, as those of partitions; repeatable.")
    private List<String> prefixes = new ArrayList<>();

    @Option(names = "--warn-only", description = "Let unguarded writes pass, with a warning in the server's log.")
    private boolean warnsOnly;

    @Option(names = "--remove", description = "Remove the table's enforcement, whichever resources it has.")
    private boolean removes;

    @Option(
            names = "--schema",
            paramLabel = "NAME",
            description = "The schema of the guard's tables (default: where the connection finds them).")
    private @Nullable String schema;

    @Option(
            names = "--lock-timeout",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "How long to wait for a table that other transactions hold (default: 3s).")
    private @Nullable Duration lockTimeout;

    @Option(
            names = "--database",
            paramLabel = "URL",
            description = "The database, as jdbc:postgresql://host/name. MANDATE_JDBC_USER, and MANDATE_JDBC_PASSWORD"
                    + " or MANDATE_JDBC_PASSWORD_FILE, give the login.")
    private @Nullable String database;

    @Option(names = "--print", description = "Print the SQL for Flyway, Liquibase or psql, and connect to nothing.")
    private boolean prints;

    @Override
    public Integer call() {
        if (prints == (database != null)) {
            throw new SettingException("give either --database URL to change the table, or --print for the SQL");
        }
        if (!removes && resources.isEmpty() && prefixes.isEmpty()) {
            throw new SettingException("name the guard of table " + table + " by --resource or --resource-prefix");
        }
        Enforcement enforcement = described();
        PrintWriter out = spec.commandLine().getOut();
        if (database == null) {
            out.print(removes ? enforcement.removeSql() : enforcement.applySql());
        } else if (removes) {
            enforcement.remove(postgres(database));
            out.println("table " + table + " has no enforcement of its own");
        } else {
            enforcement.apply(postgres(database));
            out.println("table " + table + (warnsOnly ? " warns of" : " refuses") + " unguarded writes");
        }
        out.flush();
        return ExitCode.OK;
    }

    private Enforcement described() {
        try {
            Enforcement enforcement = Enforcement.on(table).warnOnly(warnsOnly);
            resources.forEach(enforcement::resource);
            prefixes.forEach(enforcement::resourcePrefix);
            Optional.ofNullable(schema).ifPresent(enforcement::schema);
            Optional.ofNullable(lockTimeout).ifPresent(enforcement::lockTimeout);
            return enforcement;
        } catch (IllegalArgumentException refused) {
            throw new SettingException(String.valueOf(refused.getMessage()));
        }
    }

    /**
     * Returns the data source. Another database is refused by its URL alone, so that nobody fetches a driver in vain.
     * The message shows only the scheme, because the rest of the URL may hold a password.
     */
    private static DataSource postgres(String url) {
        if (url.startsWith("jdbc:") && !url.startsWith("jdbc:postgresql:")) {
            throw new SettingException("--database " + url.replaceFirst("(?s)^(jdbc:\\w*).*", "$1")
                    + "…: enforcement needs PostgreSQL, and an address such as jdbc:postgresql://host/name; MySQL,"
                    + " MariaDB and other databases have no permission that ends with its transaction");
        }
        return UrlDataSource.of(url, System.getenv());
    }
}
