package io.mandate.formats;

import io.mandate.formats.files.FileTrees;
import io.mandate.formats.library.GuardedLedger;
import io.mandate.formats.library.KeysFixture;
import io.mandate.formats.library.RecordsFixture;
import io.mandate.formats.node.ClusterFixture;
import io.mandate.formats.stores.RecordServer;
import java.nio.file.Files;
import java.nio.file.Path;

/** Has the build of Mandate on the class path write all fixtures. The script {@code write} runs it. */
public final class WriteFixtures {
    private WriteFixtures() {}

    /** The one argument is the directory of the fixtures, which must not exist. */
    public static void main(String[] arguments) throws Exception {
        Path target = Files.createDirectory(Path.of(arguments[0]));
        Path scratch = Files.createTempDirectory("mandate-fixtures");
        try {
            ClusterFixture.write(Files.createDirectory(target.resolve("node")), scratch.resolve("cluster"));
            KeysFixture.write(Files.createDirectory(target.resolve("keys")), scratch.resolve("keys"));
            Path guards = Files.createDirectory(target.resolve("guards"));
            for (GuardedLedger.Kind kind : GuardedLedger.Kind.values()) {
                GuardedLedger.write(kind, guards, scratch.resolve(kind.name()));
            }
            Path records = Files.createDirectory(target.resolve("records"));
            for (RecordServer.Kind kind : RecordServer.Kind.values()) {
                RecordsFixture.write(kind, records, scratch.resolve("records-" + kind));
            }
        } finally {
            FileTrees.delete(scratch);
        }
    }
}
