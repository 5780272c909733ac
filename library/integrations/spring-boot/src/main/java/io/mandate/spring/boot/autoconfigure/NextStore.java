package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.ElectionBuilder;
import io.mandate.election.MoveFollower;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.LeaseStore;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps open the store that {@code mandate.move.to} names, to which a later deployment will move the elections. Once
 * another instance has performed that move, this instance takes its locks in the new store and its candidates rejoin
 * there, without a restart. Thread-safe.
 */
final class NextStore implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NextStore.class);

    private final LeaseStore present;
    private final LeaseStore next;
    private final MoveFollower follower;
    private final Map<String, LeaseStore> storesOfCandidates = new ConcurrentHashMap<>();

    /**
     * Starts to watch for names that move from the present store to the next store.
     *
     * @param inNext a builder for any election in the next store. The election's name does not matter, because the
     *     watch covers all names that leave the present store
     */
    NextStore(LeaseStore present, LeaseStore next, ElectionBuilder inNext) {
        this.present = present;
        this.next = next;
        this.follower = inNext.move("mandate.move.to").from(present).follow();
        LOG.info(
                "next-store-opened store=\"{}\"",
                LogText.escaped(next.guarantees().store()));
    }

    LeaseStore storeOf(String name) {
        return follower.storeOf(name);
    }

    /** Makes each of these candidates rejoin its election whenever that election has moved to another store. */
    void takeAlong(ApplicationCandidates candidates) {
        follower.onChange(() -> candidates.all().forEach(candidate -> {
            LeaseStore now = storeOf(candidate.name());
            if (Objects.requireNonNullElse(storesOfCandidates.put(candidate.name(), now), present) != now) {
                candidates.rejoin(candidate.name());
            }
        }));
    }

    /** Closes the next store. The {@code follower} needs no closing here, because the runtime has closed it already. */
    @Override
    public void close() {
        next.close();
    }
}
