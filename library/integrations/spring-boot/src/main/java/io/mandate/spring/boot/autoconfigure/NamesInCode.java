package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.spi.StoredElections;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.LeaseStore;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what a move to another store does with a lock or election that the application builds in code. Such a name is
 * known only at its first use, and then joins the {@link MovedNames}. Only the name itself is moved, and not its parent
 * ({@code a} for {@code a/b}), because another application may have other names below that parent. A name that cannot
 * be moved causes a warning and can still be used, because the move's settings may have stayed in the configuration
 * after the former store and the old instances are gone. Thread-safe.
 */
final class NamesInCode {
    private static final Logger LOG = LoggerFactory.getLogger(NamesInCode.class);

    /**
     * The maximum number of names from code that are moved one by one. Each name takes a second to move, and leaves
     * records that every term reads. An application with more names is assumed to use one lock with many keys.
     */
    private static final int MOVED_MAX = 16;

    private static final int WARNINGS_MAX = 100;

    private final MoveProperties properties;
    private final MovedNames names;
    private final Supplier<LeaseStore> target;
    private final Function<StoreProperties, LeaseStore> stores;

    /** The names that need no further check. An entry also covers all names below it. */
    private final Set<String> settled = ConcurrentHashMap.newKeySet();

    /** The first segment, up to the first slash, of each name that was left out of the move with a warning. */
    private final Set<String> omitted = ConcurrentHashMap.newKeySet();

    /** @param stores opens the former store */
    NamesInCode(
            MoveProperties properties,
            MovedNames names,
            Supplier<LeaseStore> target,
            Function<StoreProperties, LeaseStore> stores) {
        this.properties = properties;
        this.names = names;
        this.target = target;
        this.stores = stores;
        settled.addAll(properties.except());
    }

    /** Whether a move to another store is configured and does not cover this name yet. Sends no request. */
    boolean isNew(String name) {
        if ((properties.from() == null && properties.to() == null) || isSettled(name)) {
            return false;
        }
        settled.addAll(names.configured());
        if (!isSettled(name)) {
            settled.addAll(names.ofIntegrations());
        }
        return !isSettled(name);
    }

    /** Adds a name to the move and returns true. Returns false if the name has moved already or cannot be moved. */
    boolean add(String name) {
        StoredElections.requireName(name);
        StoreProperties from = properties.from();
        String move = properties.name();
        if (from == null || move == null) {
            omit(name, "the next deployment moves a name from code only if it happens to use that name");
            return false;
        }
        List<String> moved = StoredElections.namesMovedBy(target.get(), move)
                .toCompletableFuture()
                .join();
        settled.addAll(moved);
        if (isSettled(name)) {
            return false;
        }
        Optional<String> obstacle = !moved.isEmpty() && !hasCarriedLocks(move)
                ? Optional.of("the stored move was made without locks")
                : excess(moved).or(() -> failureOf(from, name));
        obstacle.ifPresentOrElse(cause -> omit(name, cause), () -> names.add(name));
        return obstacle.isEmpty();
    }

    /** Records that an added name needs no further check, because it has moved or will move at startup. */
    void settle(String name) {
        settled.add(name);
    }

    boolean hasCarriedLocks(String move) {
        return StoredElections.hasCarriedLocks(target.get(), move)
                .toCompletableFuture()
                .join();
    }

    private boolean isSettled(String name) {
        for (int end = name.length(); end > 0; end = name.lastIndexOf('/', end - 1)) {
            if (settled.contains(name.substring(0, end))) {
                return true;
            }
        }
        return omitted.contains(firstPart(name)) || omitted.size() >= WARNINGS_MAX;
    }

    private Optional<String> excess(List<String> moved) {
        Set<String> single = new TreeSet<>(names.declared());
        single.addAll(moved);
        single.removeAll(names.configured());
        single.removeAll(names.ofIntegrations());
        return single.size() < MOVED_MAX
                ? Optional.empty()
                : Optional.of("at most " + MOVED_MAX + " names from code are moved one by one");
    }

    private Optional<String> failureOf(StoreProperties from, String name) {
        try (LeaseStore store = stores.apply(from)) {
            StoredElections.leader(store, name).toCompletableFuture().join();
            return Optional.empty();
        } catch (RuntimeException gone) {
            return Optional.of("the former store does not answer: " + Causes.describe(Causes.unwrap(gone)));
        }
    }

    private void omit(String name, String cause) {
        omitted.add(firstPart(name));
        LOG.warn(
                "move-omits-name name={} cause=\"{}\" remedy=\"if old instances use it, it can have a holder in each"
                        + " store, and guards can refuse it: add {} to mandate.move.also\"",
                LogText.word(name),
                LogText.escaped(cause),
                LogText.escaped(firstPart(name)));
    }

    private static String firstPart(String name) {
        return name.split("/", 2)[0];
    }
}
