package io.mandate.formats;

import io.mandate.election.Term;
import io.mandate.formats.files.FileTrees;
import io.mandate.formats.library.ChangesFixture;
import io.mandate.formats.library.GuardedJobsFixture;
import io.mandate.formats.library.GuardedLedger;
import io.mandate.formats.library.HandOverFixture;
import io.mandate.formats.library.HistoryFixture;
import io.mandate.formats.library.JobsFixture;
import io.mandate.formats.library.KeysFixture;
import io.mandate.formats.library.PartitionsFixture;
import io.mandate.formats.library.PiecesFixture;
import io.mandate.formats.library.RecordsFixture;
import io.mandate.formats.library.SessionsFixture;
import io.mandate.formats.library.SqlFixture;
import io.mandate.formats.library.TransitFixture;
import io.mandate.formats.library.UnfinishedFixture;
import io.mandate.formats.node.ClusterFixture;
import io.mandate.formats.node.CopyFixture;
import io.mandate.formats.stores.RecordServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;

/** Has the release of Mandate on the class path write all fixtures. The script {@code write} runs it. */
public final class WriteFixtures {
    private WriteFixtures() {}

    /** The one argument is the directory of the fixtures, which has the release's name and must not exist. */
    public static void main(String[] arguments) throws Exception {
        Path target = Path.of(arguments[0]);
        Release release = Release.named(String.valueOf(target.getFileName()));
        Files.createDirectory(target);
        Path scratch = Files.createTempDirectory("mandate-fixtures");
        try {
            Path node = Files.createDirectory(target.resolve("node"));
            ClusterFixture.write(node, scratch.resolve("cluster"));
            KeysFixture.write(Files.createDirectory(target.resolve("keys")), scratch.resolve("keys"));
            Path guards = Files.createDirectory(target.resolve("guards"));
            Map<GuardedLedger.Kind, Term> writers = new EnumMap<>(GuardedLedger.Kind.class);
            for (GuardedLedger.Kind kind : GuardedLedger.Kind.values()) {
                if (release.isAtLeast(kind.since())) {
                    writers.put(kind, GuardedLedger.write(kind, guards, scratch.resolve(kind.name())));
                }
            }
            Path records = Files.createDirectory(target.resolve("records"));
            for (RecordServer.Kind kind : RecordServer.Kind.values()) {
                if (release.isAtLeast(kind.since())) {
                    RecordsFixture.write(kind, records, scratch.resolve("records-" + kind), Duration.ZERO);
                }
            }
            if (release.isAtLeast(Release.THIRD)) {
                ClusterFixture.writeMarks(Files.createDirectory(node.resolve("marks")));
                JobsFixture.write(Files.createDirectory(target.resolve("jobs")), scratch.resolve("jobs"));
                RecordsFixture.writeBoundLease(records.resolve(RecordsFixture.BOUND));
                Files.writeString(target.resolve("keys/process-mark.txt"), KeysFixture.processMarkFile() + "\n");
            }
            if (release.isAtLeast(Release.FOURTH)) {
                ClusterFixture.writeMarkOfNewerDisk(node.resolve("marks"));
                GuardedLedger.saveWriters(writers, guards);
                ChangesFixture.write(Files.createDirectory(target.resolve("changes")), scratch.resolve("changes"));
                SqlFixture.write(Files.createDirectory(target.resolve("sql")));
            }
            if (release.isAtLeast(Release.FIFTH)) {
                CopyFixture.write(node, scratch.resolve("copy"));
                HistoryFixture.write(Files.createDirectory(target.resolve("history")), scratch.resolve("history"));
                TransitFixture.write(Files.createDirectory(target.resolve("transit")), scratch.resolve("transit"));
                GuardedJobsFixture.write(target.resolve("sql"));
                SqlFixture.writeNamedSchema(target.resolve("sql"));
            }
            if (release.isAtLeast(Release.SIXTH)) {
                writeSinceSixth(target, scratch);
            }
        } finally {
            FileTrees.delete(scratch);
        }
    }

    private static void writeSinceSixth(Path target, Path scratch) throws Exception {
        Path sessions = Files.createDirectory(target.resolve("sessions"));
        for (SessionsFixture.Server server : SessionsFixture.Server.values()) {
            SessionsFixture.write(server, sessions);
        }
        PiecesFixture.write(target.resolve("sql"));
        PartitionsFixture.write(Files.createDirectory(target.resolve("partitions")), scratch.resolve("partitions"));
        UnfinishedFixture.write(Files.createDirectory(target.resolve("unfinished")), scratch.resolve("unfinished"));
        HandOverFixture.write(Files.createDirectory(target.resolve("hand-over")), scratch.resolve("hand-over"));
    }
}
