package io.mandate.server.etcd.maintenance;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.mandate.etcdapi.SnapshotResponse;
import io.mandate.server.backup.Backup;
import io.mandate.server.backup.SpooledBackup;
import io.mandate.server.etcd.call.EtcdApiOptions;
import io.mandate.server.etcd.call.EtcdErrors;
import io.mandate.server.files.DiskFault;
import io.mandate.server.files.Sha256;
import io.mandate.server.meter.Quoted;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends one snapshot to a client: a {@link Backup}, with its digest as the last message. The snapshot is first written
 * to a temporary file, because its length is sent ahead and a slow client must not delay the removal of history. Sent
 * only as fast as the client reads.
 *
 * <p>The file is used under one lock, which only the executor takes, and messages are sent under another. So a
 * temporary directory that hangs delays neither a cancellation nor the failure of the call. Thread-safe.
 */
final class SnapshotCall {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotCall.class);
    private static final int CHUNK_BYTES = 64 << 10;

    private final ServerCallStreamObserver<SnapshotResponse> responses;
    private final Executor executor;
    private final Object fileLock = new Object();

    /** Whether a task waits for the executor, or for the file, to send more. */
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /** The temporary file; null before it is written and after it is closed. Changed under the lock of the file. */
    private volatile @Nullable SpooledBackup spooled;

    /** The bytes before the digest that are not sent yet. Guarded by the lock of the file. */
    private long remainingBytes;

    /** Whether the call has ended. Set under the lock of this object. */
    private volatile boolean ended;

    SnapshotCall(ServerCallStreamObserver<SnapshotResponse> responses, Executor executor) {
        this.responses = responses;
        this.executor = executor;
        responses.setOnReadyHandler(this::schedule);
        responses.setOnCancelHandler(this::end);
    }

    void start(@Nullable Backup snapshot, @Nullable Throwable failure) {
        if (snapshot == null) {
            fail(failure == null ? new AssertionError("neither a snapshot nor a failure") : failure);
            return;
        }
        snapshot.revoked().thenAccept(this::fail);
        try {
            executor.execute(() -> spool(snapshot));
        } catch (RejectedExecutionException refused) {
            snapshot.close();
            fail(refused);
        }
    }

    private void spool(Backup snapshot) {
        try {
            synchronized (fileLock) {
                SpooledBackup written = SpooledBackup.of(snapshot);
                spooled = written;
                remainingBytes = written.remainingBytes() - Sha256.BYTES;
            }
        } catch (IOException failed) {
            LOG.error(
                    "backup-failed directory={} cause={}",
                    System.getProperty("java.io.tmpdir"),
                    Quoted.of(DiskFault.reason(failed)));
            fail(Status.INTERNAL
                    .withDescription("mandate: cannot write the snapshot to the node's temporary directory"
                            + ": free space there, or name another one by the system property java.io.tmpdir")
                    .asRuntimeException());
        } catch (RuntimeException failed) {
            fail(failed);
        }
        schedule();
    }

    /** Has the executor send more, or close the file after the end. */
    private void schedule() {
        if (spooled != null && scheduled.compareAndSet(false, true)) {
            try {
                executor.execute(this::proceed);
            } catch (RejectedExecutionException refused) {
                fail(refused);
                proceed();
            }
        }
    }

    private void proceed() {
        synchronized (fileLock) {
            scheduled.set(false);
            SpooledBackup source = spooled;
            if (source == null) {
                return;
            }
            try {
                send(source);
            } catch (IOException | RuntimeException failed) {
                fail(failed);
            }
            if (ended) {
                spooled = null;
                close(source);
            }
        }
    }

    private void send(SpooledBackup source) throws IOException {
        while (!ended && remainingBytes > 0 && responses.isReady()) {
            byte[] chunk = source.read((int) Math.min(CHUNK_BYTES, remainingBytes));
            remainingBytes -= chunk.length;
            send(chunk, false);
        }
        if (!ended && remainingBytes == 0) {
            send(source.read(Sha256.BYTES), true);
        }
    }

    private synchronized void send(byte[] blob, boolean isLast) {
        if (ended) {
            return;
        }
        responses.onNext(SnapshotResponse.newBuilder()
                .setRemainingBytes(remainingBytes)
                .setBlob(UnsafeByteOperations.unsafeWrap(blob))
                .setVersion(EtcdApiOptions.REPORTED_VERSION)
                .build());
        if (isLast) {
            ended = true;
            responses.onCompleted();
        }
    }

    private static void close(SpooledBackup source) {
        try {
            source.close();
        } catch (IOException failed) {
            LOG.warn("not-closed part=spooled-backup", failed);
        }
    }

    private void fail(Throwable failure) {
        if (end()) {
            responses.onError(EtcdErrors.of(failure).asRuntimeException());
        }
    }

    /** Marks the call as ended, so that no further message is sent. Returns false if it had already ended. */
    private boolean end() {
        synchronized (this) {
            if (ended) {
                return false;
            }
            ended = true;
        }
        schedule();
        return true;
    }
}
