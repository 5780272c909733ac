package io.mandate.server.backup;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.server.memory.DataSize;
import io.mandate.server.memory.KeyCount;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Validates a backup and measures the size of its data. It keeps no keys in memory, so it also works on a backup that
 * is larger than the heap. Not thread-safe.
 */
public final class BackupSurvey {
    /** The bytes that a put request with a lease takes in addition to its key and value. */
    private static final int PUT_BYTES = 24;

    private final BackupFile backup;
    private final long writeBytesMax;
    private final Map<Bytes, Long> largeOfGroup = new HashMap<>();
    private final List<LargeValue> large = new ArrayList<>();
    private final List<Long> groupBytes = new ArrayList<>();
    private final List<String> objections = new ArrayList<>();
    private KeyCount count = new KeyCount();
    private DataSize largestGroup = DataSize.NONE;

    /** A key whose current value exceeds the write limit, with the size of the request that would put it. */
    public record LargeValue(Bytes key, long requestBytes) {}

    private BackupSurvey(BackupFile backup, long writeBytesMax) {
        this.backup = backup;
        this.writeBytesMax = writeBytesMax;
    }

    /**
     * Reads the whole file.
     *
     * @param writeBytesMax values that need a larger request are noted
     * @param progress is told how many bytes have been read
     * @throws IOException if a restore would refuse the content; the message says why
     */
    public static BackupSurvey of(BackupFile backup, long writeBytesMax, LongConsumer progress) throws IOException {
        BackupSurvey survey = new BackupSurvey(backup, writeBytesMax);
        backup.forEachGroup(progress, survey::add, (withoutKeys, group) -> survey.endGroup(withoutKeys));
        return survey;
    }

    private void add(KeyValue version) {
        count.accept(version);
        long requestBytes =
                (long) PUT_BYTES + version.key().size() + version.value().size();
        if (requestBytes > writeBytesMax && version.version() > 0) {
            largeOfGroup.put(version.key(), requestBytes);
        } else if (!largeOfGroup.isEmpty()) {
            largeOfGroup.remove(version.key());
        }
    }

    private void endGroup(Keyspace withoutKeys) {
        DataSize size = count.with(withoutKeys);
        groupBytes.add(size.bytes());
        largestGroup = largestGroup.max(size);
        largeOfGroup.forEach((key, bytes) -> large.add(new LargeValue(key, bytes)));
        Restore.objectionByDefault(backup, withoutKeys, Instant.now()).ifPresent(objections::add);
        largeOfGroup.clear();
        count = new KeyCount();
    }

    /** The size of the data for which a node needs room: that of the largest group, times the number of groups. */
    public DataSize size() {
        return largestGroup.times(backup.groups());
    }

    /** The keys and values of one group with their history, as the quota counts them. */
    public long bytesOf(int group) {
        return groupBytes.get(group);
    }

    /**
     * The keys whose values exceed the write limit: after a restore, clients could read them but not put them again.
     */
    public List<LargeValue> largeValues() {
        return List.copyOf(large);
    }

    /** Why a restore that derives its revisions from the clock would be refused now; empty if it would not be. */
    public Optional<String> objection() {
        return objections.stream().findFirst();
    }
}
