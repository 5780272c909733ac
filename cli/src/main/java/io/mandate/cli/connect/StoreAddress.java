package io.mandate.cli.connect;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Locale;

/** Opens a store of any kind, and names the command that fetches its driver if that is missing. */
public final class StoreAddress {
    private static final ClassLoader CLASSES = StoreAddress.class.getClassLoader();

    private StoreAddress() {}

    /**
     * As {@link Stores#open(String, Duration, ClassLoader)}.
     *
     * @throws IllegalArgumentException also if the store's adapter or driver is missing
     */
    public static LeaseStore open(String address, Duration timeout) {
        requireDriver(address);
        return Stores.open(address, timeout, CLASSES);
    }

    /**
     * Checks that this installation can open an address.
     *
     * @throws IllegalArgumentException if its adapter or driver is missing
     */
    public static void requireDriver(String address) {
        Driver.of(address).filter(driver -> isMissing(driver, address)).ifPresent(driver -> {
            throw new IllegalArgumentException("the " + (driver.isAdapter() ? "adapter" : "driver") + " for "
                    + driver.store() + " is not installed; this command fetches it: mandate store fetch "
                    + driver.argument());
        });
    }

    /** Whether an installed adapter supports the scheme of this address. */
    static boolean hasAdapter(String address) {
        String scheme = address.split(":", 2)[0].toLowerCase(Locale.ROOT);
        return Stores.providers(CLASSES).stream()
                .anyMatch(provider -> provider.schemes().contains(scheme));
    }

    private static boolean isMissing(Driver driver, String address) {
        return driver.isAdapter()
                ? !driver.isLibraryIn(CLASSES) || !hasAdapter(address)
                : !driver.isLibraryIn(CLASSES) && !hasJdbcDriver(address);
    }

    /** Whether any JDBC driver accepts the address. It may be from another vendor than the expected driver. */
    private static boolean hasJdbcDriver(String address) {
        try {
            return DriverManager.getDriver(address) != null;
        } catch (SQLException none) {
            return false;
        }
    }
}
