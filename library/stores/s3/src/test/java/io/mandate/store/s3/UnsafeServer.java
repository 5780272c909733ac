package io.mandate.store.s3;

import io.mandate.fixtures.ExternalTool;
import io.mandate.testkit.Eventually;
import io.mandate.testkit.StoreProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/** A server with S3's interface, in a JVM of its own, with a bucket "elections". */
final class UnsafeServer implements AutoCloseable {
    private final StoreProcess process;
    private final InetSocketAddress address;

    private UnsafeServer(Path home, Program program) throws IOException {
        int port = StoreProcess.freePort();
        this.address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        this.process = StoreProcess.start(directory -> {
            List<String> command = new ArrayList<>(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:TieredStopAtLevel=1",
                    "-Xmx256m",
                    "-Djava.io.tmpdir=" + directory,
                    "-cp",
                    home + "/*"));
            command.addAll(program.arguments(directory, port));
            return command;
        });
    }

    private interface Program {
        /** The main class, and what it is told. */
        List<String> arguments(Path directory, int port) throws IOException;
    }

    /** Adobe's S3Mock, with its jars where {@code S3MOCK_HOME} says. */
    static UnsafeServer s3Mock() throws IOException {
        return new UnsafeServer(
                ExternalTool.S3MOCK.path(),
                (directory, port) -> List.of(
                        "com.adobe.testing.s3mock.S3MockApplication",
                        "--http.port=" + port,
                        "--server.port=" + StoreProcess.freePort(),
                        "--vectors.http.port=" + StoreProcess.freePort(),
                        "--vectors.https.port=" + StoreProcess.freePort()));
    }

    /** S3Proxy with objects in memory, and its jars where {@code S3PROXY_HOME} says. */
    static UnsafeServer s3Proxy() throws IOException {
        return new UnsafeServer(ExternalTool.S3PROXY.path(), (directory, port) -> {
            Path settings = Files.writeString(directory.resolve("settings"), """
                    s3proxy.endpoint=http://127.0.0.1:%d
                    s3proxy.authorization=none
                    jclouds.provider=transient-nio2
                    jclouds.identity=test
                    jclouds.credential=test
                    """.formatted(port));
            return List.of("org.gaul.s3proxy.Main", "--properties", settings.toString());
        });
    }

    InetSocketAddress address() {
        return address;
    }

    void createBucket(S3AsyncClient client) {
        process.await("the server has a bucket", Eventually.LIMIT, () -> {
            return client.createBucket(request -> request.bucket(S3Server.BUCKET))
                    .handle((created, notYet) -> notYet == null)
                    .join();
        });
    }

    @Override
    public void close() throws IOException {
        process.close();
    }
}
