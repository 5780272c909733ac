package io.mandate.verify.nemesis.worker;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.store.LeaseStore;
import java.nio.file.Path;
import java.time.Duration;
import javax.sql.DataSource;

/** The main class of one instance of the application. */
public final class Worker {
    /** Mandate's default, which its instances do not set. The other libraries are given it. */
    public static final Duration TTL = Duration.ofSeconds(5);

    /** An instance with guards prints this when it has made its move, and campaigns. */
    public static final String JOINED = "the instance has joined";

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

    /**
     * The arguments: its name, its library, the scenario's name, the database, a directory, the store and the election.
     * The name of a move may follow, with the store and the election that it leaves.
     */
    public static void main(String[] arguments) throws Exception {
        String name = arguments[0];
        Path directory = Path.of(arguments[4]);
        Ledgers ledgers = new Ledgers(pool(arguments[3]), arguments[2], directory);
        Place place = new Place(arguments[5], arguments[6]);
        Reporter reporter = new Reporter(directory.resolve(name + Reporter.SUFFIX), name);
        UnguardedWork unguarded = new UnguardedWork(ledgers, reporter);
        Library library = Library.valueOf(arguments[1]);
        switch (library) {
            case MANDATE, MANDATE_WITH_EARLY_TAKE_OVER -> {
                LeaseStore store = place.open(ledgers.database());
                if (arguments.length > 7) {
                    new Move(arguments[7], new Place(arguments[8], arguments[9]))
                            .make(place, store, ledgers.database());
                }
                new GuardedWork(ledgers, reporter, library == Library.MANDATE ? Duration.ZERO : GRACE)
                        .run(store, place.election(), name);
            }
            case MANDATE_WITHOUT_GUARDS -> unguarded.underMandate(place.open(ledgers.database()), place.election());
            case CURATOR -> unguarded.underCurator(place.store(), place.election());
            case SHEDLOCK -> unguarded.underShedLock(pool(place.store()), place.election());
            case FABRIC8 -> unguarded.underFabric8(place.store(), place.election(), name);
        }
    }

    private static DataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        return pool;
    }
}
