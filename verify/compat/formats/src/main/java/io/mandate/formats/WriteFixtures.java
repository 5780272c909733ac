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
import io.mandate.formats.library.ProgressFixture;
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

    /** The one argument is the directory of the fixtures, which must not exist. */
    public static void main(String[] arguments) throws Exception {
        Path target = Files.createDirectory(Path.of(arguments[0]));
        Path scratch = Files.createTempDirectory("mandate-fixtures");
        try {
            writeNode(Files.createDirectory(target.resolve("node")), scratch);
            writeKeys(target, scratch);
            writeGuards(Files.createDirectory(target.resolve("guards")), scratch);
            writeRecords(Files.createDirectory(target.resolve("records")), scratch);
            writeSql(Files.createDirectory(target.resolve("sql")));
            Path sessions = Files.createDirectory(target.resolve("sessions"));
            for (SessionsFixture.Server server : SessionsFixture.Server.values()) {
                SessionsFixture.write(server, sessions);
            }
        } finally {
            FileTrees.delete(scratch);
        }
    }

    private static void writeNode(Path node, Path scratch) throws Exception {
        ClusterFixture.write(node, scratch.resolve("cluster"));
        ClusterFixture.writeMarks(Files.createDirectory(node.resolve("marks")));
        CopyFixture.write(node, scratch.resolve("copy"));
    }

    private static void writeKeys(Path target, Path scratch) throws Exception {
        KeysFixture.write(Files.createDirectory(target.resolve("keys")), scratch.resolve("keys"));
        Files.writeString(target.resolve("keys/process-mark.txt"), KeysFixture.processMarkFile() + "\n");
        JobsFixture.write(Files.createDirectory(target.resolve("jobs")), scratch.resolve("jobs"));
        ChangesFixture.write(Files.createDirectory(target.resolve("changes")), scratch.resolve("changes"));
        HistoryFixture.write(Files.createDirectory(target.resolve("history")), scratch.resolve("history"));
        TransitFixture.write(Files.createDirectory(target.resolve("transit")), scratch.resolve("transit"));
        PartitionsFixture.write(Files.createDirectory(target.resolve("partitions")), scratch.resolve("partitions"));
        UnfinishedFixture.write(Files.createDirectory(target.resolve("unfinished")), scratch.resolve("unfinished"));
        HandOverFixture.write(Files.createDirectory(target.resolve("hand-over")), scratch.resolve("hand-over"));
        ProgressFixture.write(Files.createDirectory(target.resolve("progress")), scratch.resolve("progress"));
    }

    private static void writeGuards(Path guards, Path scratch) throws Exception {
        Map<GuardedLedger.Kind, Term> writers = new EnumMap<>(GuardedLedger.Kind.class);
        for (GuardedLedger.Kind kind : GuardedLedger.Kind.values()) {
            writers.put(kind, GuardedLedger.write(kind, guards, scratch.resolve(kind.name())));
        }
        GuardedLedger.saveWriters(writers, guards);
    }

    private static void writeRecords(Path records, Path scratch) throws Exception {
        for (RecordServer.Kind kind : RecordServer.Kind.values()) {
            RecordsFixture.write(kind, records, scratch.resolve("records-" + kind), Duration.ZERO);
        }
        RecordsFixture.writeBoundLease(records.resolve(RecordsFixture.BOUND));
    }

    private static void writeSql(Path sql) throws Exception {
        SqlFixture.write(sql);
        SqlFixture.writeNamedSchema(sql);
        GuardedJobsFixture.write(sql);
        PiecesFixture.write(sql);
        PiecesFixture.writeUnsent(sql);
    }
}
