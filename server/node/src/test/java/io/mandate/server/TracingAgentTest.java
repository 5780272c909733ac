package io.mandate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.RangeRequest;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs a node and the tests of long answers in a JVM with OpenTelemetry's agent, which sends nothing anywhere. */
@Tag("slow")
class TracingAgentTest {
    private static final int WAIT_MINUTES_MAX = 10;

    @Test
    void longAnswersAreSentInPiecesUnderTheAgent(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Process jvm = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx512m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-javaagent:target/agent/opentelemetry-javaagent.jar",
                        "-Dotel.traces.exporter=none",
                        "-Dotel.metrics.exporter=none",
                        "-Dotel.logs.exporter=none",
                        "-Dotel.resource.providers.aws.enabled=false",
                        "-Dotel.resource.providers.gcp.enabled=false",
                        "-Dotel.resource.providers.azure.enabled=false",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Traced.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean passed = jvm.waitFor(WAIT_MINUTES_MAX, TimeUnit.MINUTES) && jvm.exitValue() == 0;
            assertThat(passed).as("%s", Files.readString(output)).isTrue();
        } finally {
            jvm.destroyForcibly().waitFor();
        }
    }

    @EnabledIfSystemProperty(named = "otel.traces.exporter", matches = "none")
    static final class Traced {
        private static final int MEGABYTES = 18;

        public static void main(String[] arguments) {
            SummaryGeneratingListener results = new SummaryGeneratingListener();
            LauncherFactory.create()
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .selectors(
                                            selectClass(Traced.class),
                                            selectClass("io.mandate.server.etcd.LongAnswersTest"))
                                    .build(),
                            results);
            StringWriter failures = new StringWriter();
            results.getSummary().printFailuresTo(new PrintWriter(failures));
            System.out.println(failures);
            System.exit(
                    results.getSummary().getTestsSucceededCount()
                                    == results.getSummary().getTestsFoundCount()
                            ? 0
                            : 1);
        }

        @Test
        void anEmbeddedNodeAnswersALongRead(@TempDir Path data) throws Exception {
            int port = FreePorts.one();
            NodeOptions options = NodeOptions.builder("only", data)
                    .listenClientUrls(List.of(URI.create("http://127.0.0.1:" + port)))
                    .listenPeerUrl(URI.create("http://127.0.0.1:" + FreePorts.one()))
                    .build();
            ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
                    .usePlaintext()
                    .maxInboundMessageSize(Integer.MAX_VALUE)
                    .build();
            try (Node node = Node.start(options)) {
                node.ready().get();
                KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
                for (int number = 0; number < MEGABYTES; number++) {
                    kv.put(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("k" + number))
                            .setValue(ByteString.copyFrom(new byte[1 << 20]))
                            .build());
                }
                RangeRequest all = RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k"))
                        .setRangeEnd(ByteString.copyFromUtf8("l"))
                        .build();

                assertThat(kv.range(all).getKvsCount()).isEqualTo(MEGABYTES);
                assertThat(channel.newCall(KVGrpc.getRangeMethod(), kv.getCallOptions())
                                .getClass()
                                .getName())
                        .as("the agent instruments this version of gRPC")
                        .startsWith("io.opentelemetry.");
            } finally {
                channel.shutdownNow();
            }
        }
    }
}
