package io.mandate.cli.dryrun;

import io.mandate.server.backup.BackupFile;
import io.mandate.server.backup.BackupSurvey;
import io.mandate.server.backup.BackupSurvey.LargeValue;
import io.mandate.server.files.DiskFault;
import io.mandate.server.memory.DataSize;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.meter.Quoted;
import io.mandate.server.raft.RaftSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/**
 * Compares a snapshot with the limits of the node that is to serve it.
 *
 * @param quotaBytes the configured quota, before it is lowered to fit the heap
 * @param members the number of members in the initial cluster; 0 if that setting is invalid
 */
public record SnapshotFit(MemoryBudget memory, long quotaBytes, long requestBytesMax, long groups, int members) {

    /** Reads the snapshot, adds to the report whatever does not fit, and returns the size of the snapshot's data. */
    public DataSize check(Path file, Report report) {
        try {
            BackupFile backup = BackupFile.open(file);
            checkCluster(backup, report);
            BackupSurvey survey =
                    BackupSurvey.of(backup, Math.min(requestBytesMax, RaftSettings.WRITE_BYTES_LIMIT), read -> {});
            checkSize(survey.size(), report);
            checkValues(survey.largeValues(), report);
            survey.objection().ifPresent(cause -> report.note("a restore without options is refused: " + cause));
            return survey.size();
        } catch (IOException unusable) {
            report.misfit("--from-snapshot: " + DiskFault.reason(unusable));
            return DataSize.NONE;
        }
    }

    private void checkCluster(BackupFile backup, Report report) throws IOException {
        if (backup.groups() != groups) {
            report.misfit("--groups is " + groups + ", and the snapshot has " + backup.groups()
                    + ": start with --groups " + backup.groups());
        }
        int former = backup.membersOfEtcd();
        if (members > 0 && former > members) {
            report.note("etcd's cluster has " + former + " members, and --initial-cluster names " + members
                    + ". Unless the cluster is to shrink, name all: members with different lists form separate stores");
        }
    }

    private void checkSize(DataSize size, Report report) {
        String need = "the data take " + size.text() + ", and with room to write they need a heap of "
                + size.heapMegabytes() + " MB; this node has " + (memory.heapBytes() >> 20) + " MB";
        if (size.fits(memory)) {
            report.note(need);
        } else {
            report.misfit(need + ": set " + size.heapOption() + " on each member");
        }
        if (size.quotaBytes() > quotaBytes) {
            report.misfit("the data take " + size.bytes() + " bytes, and the quota of " + quotaBytes
                    + " leaves too little room to write: set --quota-backend-bytes " + size.quotaBytes()
                    + " or more, or compact and save the snapshot again");
        }
    }

    private void checkValues(List<LargeValue> values, Report report) {
        values.stream().max(Comparator.comparingLong(LargeValue::requestBytes)).ifPresent(largest -> {
            String remedy = largest.requestBytes() <= RaftSettings.WRITE_BYTES_LIMIT
                    ? "set --max-request-bytes " + largest.requestBytes() + " or more"
                    : "no write is above " + RaftSettings.WRITE_BYTES_LIMIT + " bytes, so divide it";
            report.misfit("values above the request limit of " + requestBytesMax + " bytes could not be written"
                    + " again (" + values.size() + "). The largest, of the key "
                    + Quoted.of(largest.key().toString())
                    + ", needs " + largest.requestBytes() + " bytes: " + remedy);
        });
    }
}
