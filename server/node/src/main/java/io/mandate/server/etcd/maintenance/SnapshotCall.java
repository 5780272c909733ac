package io.mandate.server.etcd.maintenance;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.mandate.etcdapi.SnapshotResponse;
import io.mandate.server.backup.Backup;
import io.mandate.server.etcd.call.EtcdApiOptions;
import io.mandate.server.etcd.call.EtcdErrors;
import io.mandate.server.files.DiskFault;
import io.mandate.server.meter.Quoted;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends one snapshot to a client: a {@link Backup}, with its digest as the last message. The snapshot is first written
 * to a temporary file, because its length is sent ahead and a slow client must not delay the removal of history. Sent
 * only as fast as the client reads.
 *
 * <p>Messages are sent under the lock. The file is written without it, so that a client's cancellation takes effect at
 * once.
 */
final class SnapshotCall {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotCall.class);
    private static final int CHUNK_BYTES = 64 << 10;

    private final ServerCallStreamObserver<SnapshotResponse> responses;
    private final Executor executor;
    private @Nullable SpooledSnapshot spooled;
    private long remainingBytes;
    private boolean ended;

    /** A complete file, open for reading from its start; closing it deletes it. */
    private record SpooledSnapshot(FileChannel file, long sizeBytes, ByteString digest) {}

    SnapshotCall(ServerCallStreamObserver<SnapshotResponse> responses, Executor executor) {
        this.responses = responses;
        this.executor = executor;
        responses.setOnReadyHandler(() -> execute(this::send));
        responses.setOnCancelHandler(this::end);
    }

    void start(@Nullable Backup snapshot, @Nullable Throwable failure) {
        if (snapshot == null) {
            fail(failure == null ? new AssertionError("neither a snapshot nor a failure") : failure);
            return;
        }
        if (!execute(() -> spool(snapshot))) {
            snapshot.close();
        }
    }

    /**
     * Runs {@code task} on the executor; returns whether it was accepted. If it was refused or throws, the call fails.
     */
    private boolean execute(Runnable task) {
        try {
            executor.execute(() -> {
                try {
                    task.run();
                } catch (RuntimeException failed) {
                    fail(failed);
                }
            });
            return true;
        } catch (RuntimeException refused) {
            fail(refused);
            return false;
        }
    }

    private void spool(Backup snapshot) {
        try (snapshot) {
            Path path = Files.createTempFile("mandate-backup", ".tmp");
            FileChannel file = FileChannel.open(
                    path, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
            try {
                start(write(snapshot, file));
            } catch (IOException | RuntimeException failed) {
                file.close();
                throw failed;
            }
        } catch (IOException failed) {
            LOG.error(
                    "backup-failed directory={} cause={}",
                    System.getProperty("java.io.tmpdir"),
                    Quoted.of(DiskFault.reason(failed)));
            throw Status.INTERNAL
                    .withDescription("mandate: cannot write the snapshot to the node's temporary directory"
                            + ": free space there, or name another one by the system property java.io.tmpdir")
                    .asRuntimeException();
        }
        send();
    }

    private SpooledSnapshot write(Backup snapshot, FileChannel file) throws IOException {
        ByteString digest = ByteString.copyFrom(snapshot.writeTo(Channels.newOutputStream(file)));
        file.position(0);
        return new SpooledSnapshot(file, file.size() - digest.size(), digest);
    }

    private synchronized void start(SpooledSnapshot written) throws IOException {
        if (ended) {
            written.file.close();
        } else {
            spooled = written;
            remainingBytes = written.sizeBytes;
        }
    }

    private synchronized void send() {
        SpooledSnapshot source = spooled;
        if (source == null || ended) {
            return;
        }
        while (remainingBytes > 0 && responses.isReady()) {
            ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, remainingBytes));
            read(source.file, chunk);
            remainingBytes -= chunk.limit();
            responses.onNext(response(UnsafeByteOperations.unsafeWrap(chunk)));
        }
        if (remainingBytes == 0) {
            responses.onNext(response(source.digest));
            end();
            responses.onCompleted();
        }
    }

    private static void read(FileChannel file, ByteBuffer chunk) {
        try {
            while (chunk.hasRemaining()) {
                if (file.read(chunk) < 0) {
                    throw new IOException("the temporary file of the snapshot was truncated by another process");
                }
            }
            chunk.flip();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private SnapshotResponse response(ByteString blob) {
        return SnapshotResponse.newBuilder()
                .setRemainingBytes(remainingBytes)
                .setBlob(blob)
                .setVersion(EtcdApiOptions.REPORTED_VERSION)
                .build();
    }

    private synchronized void fail(Throwable failure) {
        if (!ended) {
            end();
            responses.onError(EtcdErrors.of(failure).asRuntimeException());
        }
    }

    /** Closes the file; no message is sent afterwards. */
    private synchronized void end() {
        ended = true;
        SpooledSnapshot source = spooled;
        spooled = null;
        try {
            if (source != null) {
                source.file.close();
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
