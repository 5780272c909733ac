package io.mandate.election.internal.elections.loop;

import io.mandate.election.internal.elections.process.ProcessMarks;
import io.mandate.election.internal.elections.queue.CandidateKeys;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Speeds up a restart after a crash. If an election's queue has a key of an earlier process on this host that
 * {@link ProcessMarks} found dead before the first election of this process, this class revokes that key's lease. Each
 * lease is tried once; if that fails, it expires after its TTL. Confined to the loop, except {@link #ownMark}.
 */
public final class Predecessors {
    private static final Logger LOG = LoggerFactory.getLogger(Predecessors.class);

    private final LeaseStore store;
    private final ProcessMarks marks;
    /** The revocations by lease id. The map stays small, because dead processes take no new leases. */
    private final Map<Long, CompletableFuture<Void>> revocations = new HashMap<>();

    Predecessors(LeaseStore store, ProcessMarks marks) {
        this.store = store;
        this.marks = marks;
    }

    public String ownMark() {
        return marks.own();
    }

    /**
     * Revokes the leases of dead processes that have keys among these entries. Returns true if such a revocation has
     * just begun or is still in flight, so that the entries are outdated.
     */
    public boolean revokeAmong(String election, List<Entry> entries) {
        if (marks.ended().isEmpty()) {
            return false;
        }
        boolean outdated = false;
        for (Entry entry : CandidateKeys.among(election, entries)) {
            if (isOfEndedProcess(election, entry)) {
                CompletableFuture<Void> earlier = revocations.get(entry.leaseId());
                outdated |= earlier == null || !earlier.isDone();
                revocations.computeIfAbsent(entry.leaseId(), leaseId -> revoke(election, entry));
            }
        }
        return outdated;
    }

    /**
     * Whether the key belongs to a dead process and is still on that process's lease. Another client may have put the
     * key on its own lease, which must not be revoked.
     */
    private boolean isOfEndedProcess(String election, Entry entry) {
        return marks.ended().contains(CandidateKeys.processMark(entry.key()))
                && entry.key().startsWith(CandidateKeys.prefix(election) + Long.toHexString(entry.leaseId()) + "-");
    }

    private CompletableFuture<Void> revoke(String election, Entry entry) {
        LOG.info("predecessor-ended election={} key={}", LogText.word(election), LogText.word(entry.key()));
        return store.revoke(entry.leaseId()).toCompletableFuture();
    }
}
