package io.mandate.verify.nemesis.worker;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.store.Stores;
import java.nio.file.Path;
import java.time.Duration;
import javax.sql.DataSource;

/** The main class of one instance of the application. */
public final class Worker {
    public static final Duration TTL = Duration.ofSeconds(2);

    /** What the Javadoc of early take-over advises. */
    private static final Duration GRACE = Duration.ofMillis(150);

    /** The library that an instance uses. */
    public enum Library {
        MANDATE,
        MANDATE_WITH_EARLY_TAKE_OVER,
        MANDATE_WITHOUT_GUARDS,
        CURATOR,
        SHEDLOCK,
        FABRIC8
    }

    private Worker() {}

    /** The arguments: its name, its library, the scenario's name, the store, the database, and a directory. */
    public static void main(String[] arguments) throws Exception {
        String name = arguments[0];
        String scenario = arguments[2];
        String store = arguments[3];
        Path directory = Path.of(arguments[5]);
        Ledgers ledgers = new Ledgers(pool(arguments[4]), scenario, directory);
        Reporter reporter = new Reporter(directory.resolve(name + Reporter.SUFFIX), name);
        UnguardedWork unguarded = new UnguardedWork(ledgers, reporter);
        switch (Library.valueOf(arguments[1])) {
            case MANDATE -> new GuardedWork(ledgers, reporter, Duration.ZERO).run(Stores.open(store), scenario, name);
            case MANDATE_WITH_EARLY_TAKE_OVER ->
                new GuardedWork(ledgers, reporter, GRACE).run(Stores.open(store), scenario, name);
            case MANDATE_WITHOUT_GUARDS -> unguarded.underMandate(Stores.open(store), scenario);
            case CURATOR -> unguarded.underCurator(store, scenario);
            case SHEDLOCK -> unguarded.underShedLock(pool(store), scenario);
            case FABRIC8 -> unguarded.underFabric8(store, scenario, name);
        }
    }

    private static DataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMinimumIdle(1);
        pool.setInitializationFailTimeout(-1);
        return pool;
    }
}
