package io.mandate.store.etcd;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.election.store.StoreException;
import io.mandate.fixtures.ExternalTool;
import io.mandate.testkit.StoreProcess;
import io.mandate.testkit.internal.tools.Answers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** One member of etcd, on loopback. */
record EtcdProcess(StoreProcess process, String url) implements AutoCloseable {
    /** Does not wait until it serves. */
    static EtcdProcess start(String scheme, String... flags) {
        try {
            String url = scheme + "://127.0.0.1:" + StoreProcess.freePort();
            String peer = "http://127.0.0.1:" + StoreProcess.freePort();
            return new EtcdProcess(
                    StoreProcess.start(directory -> Stream.of(
                                    List.of(
                                            ExternalTool.ETCD.path().toString(),
                                            "--data-dir=" + directory.resolve("data"),
                                            "--listen-client-urls=" + url,
                                            "--advertise-client-urls=" + url,
                                            "--listen-peer-urls=" + peer,
                                            "--initial-advertise-peer-urls=" + peer,
                                            "--initial-cluster=default=" + peer),
                                    List.of(flags))
                            .flatMap(List::stream)
                            .toList()),
                    url);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /**
     * Waits until it serves.
     *
     * @param parameters the end of the address
     */
    EtcdStore connect(String parameters) {
        EtcdOptions options = EtcdOptions.ofAddress(url + parameters).withRequestTimeout(Duration.ofSeconds(20));
        EtcdStore store = eventually("etcd answers", () -> tryConnect(options), Optional::isPresent)
                .orElseThrow();
        Answers.await(() -> store.read("k"));
        return store;
    }

    private static Optional<EtcdStore> tryConnect(EtcdOptions options) {
        try {
            return Optional.of(EtcdStore.connect(options));
        } catch (StoreException notYet) {
            return Optional.empty();
        }
    }

    @Override
    public void close() throws IOException {
        process.close();
    }
}
