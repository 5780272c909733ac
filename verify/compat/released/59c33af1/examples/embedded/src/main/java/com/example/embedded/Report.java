package com.example.embedded;

import io.mandate.election.Election;
import io.mandate.election.guard.file.FileGuard;
import io.mandate.server.FreePorts;
import io.mandate.server.Node;
import io.mandate.server.NodeOptions;
import io.mandate.store.etcd.EtcdStore;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;

/** Writes a report as the leader of an election that this process itself keeps: {@code Report DIRECTORY}. */
public final class Report {
    private Report() {}

    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]);
        FileGuard file = FileGuard.at(directory.resolve("report.txt"));
        NodeOptions options = NodeOptions.builder("only", directory.resolve("store"))
                .listenClientUrls(List.of(URI.create("http://127.0.0.1:" + FreePorts.one())))
                .listenPeerUrl(URI.create("http://127.0.0.1:" + FreePorts.one()))
                .build();
        try (Node node = Node.start(options)) {
            node.ready().join();
            try (EtcdStore store = EtcdStore.on(node.inProcess().channel());
                    Election election = Election.on(store).name("report").join()) {
                String report = election.whileLeading(term -> file.once(term, "report-2026-11", draft -> {
                    draft.write("All is well.\n");
                    return "report-2026-11, written with fencing token " + term.token();
                }));
                System.out.println(report);
            }
        }
    }
}
