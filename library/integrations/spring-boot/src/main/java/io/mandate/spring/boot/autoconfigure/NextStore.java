package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.ElectionBuilder;
import io.mandate.election.MoveFollower;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.LeaseStore;
import io.mandate.spring.boot.ApplicationCandidates;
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
     * @param inNext a builder for any election in the next store. Its name does not matter, because a follower sees all
     *     names that leave the present store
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

    /** Makes each of these candidates join again whenever its election has changed its store. */
    void takeAlong(ApplicationCandidates candidates) {
        follower.onChange(() -> candidates.all().forEach(candidate -> {
            LeaseStore now = storeOf(candidate.name());
            if (Objects.requireNonNullElse(storesOfCandidates.put(candidate.name(), now), present) != now) {
                candidates.rejoin(candidate.name());
            }
        }));
    }

    /** Closes only the store, because the runtime has already closed the follower. */
    @Override
    public void close() {
        next.close();
    }
}
