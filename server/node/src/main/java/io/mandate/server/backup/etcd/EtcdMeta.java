package io.mandate.server.backup.etcd;

import io.mandate.etcdapi.AlarmMember;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.MalformedDataException;
import java.io.IOException;
import java.util.regex.Pattern;

/**
 * Reads the compacted revision from the bucket {@code meta} of an etcd snapshot. It refuses a snapshot with an unknown
 * storage version, or with a CORRUPT alarm in the bucket {@code alarm}.
 */
final class EtcdMeta {
    /** The storage versions that can be imported. etcd records this version of its schema from 3.6 on. */
    private static final Pattern KNOWN_STORAGE = Pattern.compile("3\\.[5-7]\\.\\d+");

    private long compactedRevision = -1;

    private EtcdMeta() {}

    /** Checks both buckets, and returns the revision of the last compaction that was begun; -1 without one. */
    static long compactedRevision(BoltBuckets buckets) throws IOException {
        EtcdMeta meta = new EtcdMeta();
        buckets.forEach("meta", meta::note);
        buckets.forEach("alarm", (alarm, empty) -> check(Records.parse(AlarmMember.parser(), alarm, "an alarm")));
        return meta.compactedRevision;
    }

    private void note(Bytes key, Bytes value) {
        switch (key.toString()) {
            case "scheduledCompactRev", "finishedCompactRev" ->
                compactedRevision = Math.max(compactedRevision, EtcdKeys.revision(value));
            case "storageVersion" -> {
                if (!KNOWN_STORAGE.matcher(value.toString()).matches()) {
                    throw new UnknownContentException("the storage version " + value + " (3.5 to 3.7 are known)");
                }
            }
            case "consistent_index", "term", "confState" -> {
                // Ignored: these describe the Raft log of the old cluster.
            }
            default -> throw new UnknownContentException("the entry " + key + " of the bucket meta");
        }
    }

    private static void check(AlarmMember alarm) {
        switch (alarm.getAlarm()) {
            case NONE, NOSPACE -> {
                // Ignored: the new cluster has a quota of its own.
            }
            case CORRUPT ->
                throw new MalformedDataException("etcd had raised the alarm CORRUPT for its member "
                        + Long.toHexString(alarm.getMemberID()) + ", so the data may be wrong");
            case UNRECOGNIZED -> throw new UnknownContentException("the alarm " + alarm.getAlarmValue());
        }
    }
}
