package io.mandate.server.migration;

import com.google.protobuf.ByteString;
import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.MalformedDataException;
import io.mandate.raft.Entry;
import io.mandate.raft.HardState;
import io.mandate.raft.Position;
import io.mandate.raft.Snapshot;
import io.mandate.raft.TermStart;
import io.mandate.server.log.LogBatch;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.codec.EntryCodec;
import io.mandate.server.raft.proposal.RequestBatch;
import io.mandate.server.raft.snapshot.SnapshotFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Converts what one group stored in format 3: its latest snapshot, the log after it, its term and its vote.
 *
 * <p>Every entry keeps its index and its term, and is converted in the same way on every node. Nothing is applied, and
 * nothing is taken for committed that was not in a snapshot. To Raft, a migration is therefore a restart: the next
 * leader has all acknowledged entries, and replaces the tails that conflict with its own.
 *
 * <p>The members of such a cluster were fixed. A configuration entry only began a leader's term, or removed and added
 * again a member that had lost its disk. So these entries become empty entries, and all members vote. That is safe
 * because {@link Migration} refuses a member that was still being replaced, and any majority without that member is
 * also a majority of the remaining members.
 */
final class GroupConversion {
    /** A batch of entries is written and fsynced when it reaches this many bytes. */
    private static final int BATCH_BYTES_MAX = 4 << 20;

    private static final String SNAPSHOT = "snapshot_";
    private static final String NO_VOTE = "0.0.0.0:0";

    // The fields of a log entry, and its types.
    private static final int ENTRY_TYPE = 1;
    private static final int ENTRY_TERM = 2;
    private static final int ENTRY_INDEX = 3;
    private static final int ENTRY_DATA = 6;
    private static final int NO_OP = 1;
    private static final int DATA = 2;
    private static final int CONFIGURATION = 3;

    // The fields of the description of a snapshot.
    private static final int SNAPSHOT_META = 1;
    private static final int SNAPSHOT_INDEX = 1;
    private static final int SNAPSHOT_TERM = 2;

    // The fields of the file with term and vote.
    private static final int VOTE_TERM = 1;
    private static final int VOTE_ADDRESS = 2;

    private final Path oldDirectory;
    private final OldLog oldLog;
    private final int group;
    private final ReplicaOptions target;

    /** @param target the node, with the directory to write to */
    GroupConversion(Path oldDirectory, OldLog oldLog, int group, ReplicaOptions target) {
        this.oldDirectory = oldDirectory;
        this.oldLog = oldLog;
        this.group = group;
        this.target = target;
    }

    void writeTo(SegmentLog log) throws IOException {
        Position snapshot = convertSnapshot();
        Position last = snapshot;
        LogBatch batch = new LogBatch().reset(group, snapshot.index() + 1);
        long lastIndex = continues(snapshot) ? oldLog.lastIndex(group) : snapshot.index();
        long batchBytes = 0;
        while (last.index() < lastIndex) {
            Entry entry = entry(last.index() + 1);
            if (entry.term() < last.term()) {
                throw oldLog.damaged(group, "the term falls after entry " + last);
            }
            last = new Position(entry.index(), entry.term());
            byte[] encoded = EntryCodec.write(entry);
            batch.append(group, entry.index(), List.of(encoded));
            batchBytes += encoded.length;
            if (batchBytes >= BATCH_BYTES_MAX) {
                log.write(batch);
                batch = new LogBatch();
                batchBytes = 0;
            }
        }
        log.write(batch.note(group, EntryCodec.writeHardState(termAndVote(last))));
    }

    private Path own(String name) {
        return oldDirectory.resolve("groups").resolve(Integer.toString(group)).resolve(name);
    }

    /** Returns the last entry that the snapshot contains, {@link Position#ZERO} if there is no snapshot. */
    private Position convertSnapshot() throws IOException {
        SnapshotFiles files = SnapshotFiles.of(target, group);
        long index = latestSnapshotIndex();
        if (index == 0) {
            return Position.ZERO;
        }
        Path directory = own("snapshot").resolve(SNAPSHOT + index);
        JraftMessage meta = JraftMessage.ofFile(directory.resolve("__raft_snapshot_meta"), "jraft.LocalSnapshotPbMeta")
                .message(SNAPSHOT_META);
        long term = meta.number(SNAPSHOT_TERM);
        Keyspace keyspace = load(directory.resolve("keyspace"));
        // The snapshot's description has no checksum, so it is checked against the keyspace, which has one. The
        // keyspace knows only the last entry that had requests, which may be before the snapshot's last entry.
        boolean agrees = keyspace.appliedIndex() == index
                ? keyspace.appliedTerm() == term
                : keyspace.appliedIndex() < index && keyspace.appliedTerm() <= term;
        if (!agrees || meta.number(SNAPSHOT_INDEX) != index) {
            throw new DamageException(meta.source(), "it describes another snapshot");
        }
        Position last = new Position(index, term);
        files.write(keyspace.capture(), new Snapshot(last, Members.initialConfiguration(target)));
        return last;
    }

    /**
     * The index of the newest snapshot; 0 if there is none. A snapshot got its name only when it was complete, and an
     * older one may not have been deleted yet.
     */
    private long latestSnapshotIndex() throws IOException {
        if (!Files.isDirectory(own("snapshot"))) {
            return 0;
        }
        try (Stream<Path> snapshots = Files.list(own("snapshot"))) {
            return snapshots
                    .map(snapshot -> String.valueOf(snapshot.getFileName()))
                    .filter(name -> name.matches(SNAPSHOT + "[0-9]{1,18}"))
                    .mapToLong(name -> Long.parseLong(name.substring(SNAPSHOT.length())))
                    .max()
                    .orElse(0);
        }
    }

    private static Keyspace load(Path file) throws IOException {
        if (!Files.exists(file)) {
            throw new DamageException(file, "it is missing");
        }
        try {
            return BareSnapshot.read(file, Files.size(file), read -> {});
        } catch (MalformedDataException malformed) {
            throw new DamageException(file, String.valueOf(malformed.getMessage()));
        }
    }

    /** Whether the log goes on after a snapshot. If not, a leader's snapshot had arrived to replace it. */
    private boolean continues(Position snapshot) throws IOException {
        long first = oldLog.firstIndex(group);
        if (first > snapshot.index() + 1) {
            throw oldLog.damaged(group, "no snapshot has the entries before " + first);
        }
        return first > snapshot.index()
                || (oldLog.lastIndex(group) >= snapshot.index()
                        && entry(snapshot.index()).term() == snapshot.term());
    }

    private Entry entry(long index) throws IOException {
        JraftMessage old = JraftMessage.ofEntry(oldDirectory.resolve("log"), oldLog.read(group, index));
        long type = old.number(ENTRY_TYPE);
        if (old.number(ENTRY_INDEX) != index || (type != DATA && type != NO_OP && type != CONFIGURATION)) {
            throw oldLog.damaged(group, "entry " + index + " has another index or an unknown type");
        }
        long term = old.number(ENTRY_TERM);
        if (type != DATA) {
            return new Entry(index, term, TermStart.INSTANCE);
        }
        // A batch of requests is encoded as it was.
        ByteString batch = old.bytes(ENTRY_DATA);
        byte[] encoded = new byte[RequestBatch.ENTRY_HEADER_BYTES + batch.size()];
        batch.copyTo(encoded, RequestBatch.ENTRY_HEADER_BYTES);
        return new Entry(index, term, RequestBatch.ofEntry(encoded));
    }

    /**
     * Reads the stored term and vote. A term below that of the last entry is damage, because a node stored a term
     * before it accepted any entry of that term.
     */
    private HardState termAndVote(Position last) throws IOException {
        Path file = own("vote").resolve("raft_meta");
        if (last.index() == 0 && !Files.exists(file)) {
            return HardState.FIRST;
        }
        JraftMessage stored = JraftMessage.ofFile(file, "jraft.StablePBMeta");
        long term = stored.number(VOTE_TERM);
        if (term < last.term()) {
            throw new DamageException(file, "its term " + term + " is older than entry " + last);
        }
        String vote = stored.bytes(VOTE_ADDRESS).toStringUtf8();
        if (vote.equals(NO_VOTE)) {
            return new HardState(term, HardState.NOBODY);
        }
        for (Map.Entry<Long, InetSocketAddress> member : target.peers().entrySet()) {
            if (vote.equals(
                    member.getValue().getHostString() + ":" + member.getValue().getPort())) {
                return new HardState(term, member.getKey());
            }
        }
        throw new DamageException(file, "it has a vote for no member");
    }
}
