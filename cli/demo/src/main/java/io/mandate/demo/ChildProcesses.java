package io.mandate.demo;

import io.mandate.election.Election;
import io.mandate.election.guard.file.FileGuard;
import io.mandate.election.partition.PartitionMembership;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.election.store.LeaseStore;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;

/** What the processes do that the demo starts. Each takes orders from its standard input, and ends with it. */
public final class ChildProcesses {
    static final int PARTITIONS = 60;

    private ChildProcesses() {}

    /** The ledger in a file. */
    public static Ledger file(Path path, boolean guarded) {
        return guarded ? new FileLedger(FileGuard.at(path)) : new PlainFileLedger(path);
    }

    /** The guarded ledger in a schema of the database that is the store. */
    public static Ledger table(String store, String schema) {
        return new TableLedger(store, schema);
    }

    /** Campaigns, and writes the ledger while it leads. */
    public static void candidate(
            String store, String election, String candidate, Duration ttl, Duration grace, Ledger ledger)
            throws Exception {
        try (LeaseStore connected = DemoStore.connect(store)) {
            new LedgerKeeper(ledger)
                    .run(Election.on(connected).name(election).ttl(ttl).earlyTakeOver(grace), candidate);
        }
    }

    /** Joins the workload, and counts in a ledger in {@code directory} for each partition that it owns. */
    public static void member(String store, String workload, String member, Duration ttl, Path directory)
            throws Exception {
        PartitionLedgers ledgers = new PartitionLedgers(directory);
        try (LeaseStore connected = DemoStore.connect(store);
                PartitionMembership share = PartitionedWorkload.of(connected, workload, PARTITIONS)
                        .member(member)
                        .ttl(ttl)
                        .rebalanceDelay(Duration.ofMillis(200))
                        .join(ledgers::count)) {
            share.joined().get();
            PartitionLedgers.report("joined");
            obey(ledgers);
        }
    }

    private static void obey(PartitionLedgers ledgers) throws Exception {
        BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String order = orders.readLine(); order != null; order = orders.readLine()) {
            if (order.equals("hold")) {
                ledgers.hold();
            } else {
                ledgers.goOn();
            }
        }
    }
}
