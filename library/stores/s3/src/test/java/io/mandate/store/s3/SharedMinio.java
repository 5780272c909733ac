package io.mandate.store.s3;

import io.mandate.fixtures.Minio;
import java.io.IOException;
import java.io.UncheckedIOException;

/** One server for all tests of this JVM, with the bucket "elections". It starts when it is first used. */
final class SharedMinio {
    static final Minio SERVER = Minio.start(S3Server.BUCKET);

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            try {
                SERVER.close();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }));
    }

    private SharedMinio() {}
}
