package io.mandate.cli.backup;

import io.grpc.StatusRuntimeException;
import io.mandate.cli.client.RequestOptions;
import io.mandate.cli.client.StoreClient;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.exit.NodeException;
import io.mandate.cli.exit.SettingException;
import io.mandate.cli.output.Fields;
import io.mandate.cli.output.Progress;
import io.mandate.etcdapi.MaintenanceGrpc;
import io.mandate.etcdapi.SnapshotRequest;
import io.mandate.etcdapi.SnapshotResponse;
import io.mandate.etcdapi.StatusRequest;
import io.mandate.server.files.DiskFault;
import io.mandate.server.files.PrivateFiles;
import io.mandate.server.files.Sha256;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mandate snapshot save}. */
@Command(
        name = "save",
        description = "Save all groups of a store, with its users, as a file in Mandate's own format.",
        mixinStandardHelpOptions = true)
public final class SaveCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private RequestOptions store;

    @Parameters(paramLabel = "FILE", description = "It is replaced when the new snapshot is complete.")
    private Path file;

    @Override
    public Integer call() {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new SettingException("FILE '" + file + "' is a directory or a device: name a file");
        }
        try (StoreClient client = store.connect(null)) {
            StoreClient.Member member = choose(client);
            try (Progress progress = new Progress(spec.commandLine().getErr())) {
                PrivateFiles.write(file, out -> receive(member, out, progress));
            }
            store.output.print(List.of(new Fields()
                    .with("saved", file.toString())
                    .with("bytes", Files.size(file))
                    .with("from", member.address())));
            return ExitCode.OK;
        } catch (IOException failed) {
            throw new NodeException("cannot save " + file + ": " + DiskFault.reason(failed));
        }
    }

    /**
     * Chooses the member to take the snapshot from: one that has a leader, or else any member, because the data of the
     * last survivor are the most important to save.
     */
    private StoreClient.Member choose(StoreClient client) {
        try {
            client.read(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
        } catch (StatusRuntimeException none) {
            client.readLocally(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
            spec.commandLine()
                    .getErr()
                    .println("mandate: no member has a leader, so the snapshot may lack the latest writes");
        }
        return client.lastAnswering();
    }

    /** Streams the snapshot to {@code out} and verifies it. The last message is the digest of all earlier messages. */
    private static void receive(StoreClient.Member member, OutputStream out, Progress progress) throws IOException {
        progress.waiting(member.address() + " takes the snapshot");
        long received = 0;
        MessageDigest digest = Sha256.digest();
        byte[] last = new byte[0];
        Iterator<SnapshotResponse> parts =
                MaintenanceGrpc.newBlockingStub(member.channel()).snapshot(SnapshotRequest.getDefaultInstance());
        while (parts.hasNext()) {
            digest.update(last);
            SnapshotResponse part = parts.next();
            last = part.getBlob().toByteArray();
            out.write(last);
            received += last.length;
            progress.bytes("saving", received, received + part.getRemainingBytes());
        }
        if (!Arrays.equals(last, digest.digest())) {
            throw new IOException(
                    "the snapshot from " + member.address() + " does not match its checksum; save it again");
        }
    }
}
