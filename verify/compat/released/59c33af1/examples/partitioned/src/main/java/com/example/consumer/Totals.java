package com.example.consumer;

import io.mandate.election.guard.file.FileGuard;
import io.mandate.election.partition.Partition;
import io.mandate.election.partition.PartitionMembership;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.store.etcd.EtcdStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Adds up the numbers that are appended to the files {@code 0.log} to {@code 3.log}, one a line, into {@code 0.total}
 * to {@code 3.total}. Any number of consumers share the files: {@code Totals STORE DIRECTORY NAME}.
 */
public final class Totals {
    private static final int PARTITIONS = 4;

    private Totals() {}

    public static void main(String[] arguments) throws InterruptedException {
        Path directory = Path.of(arguments[1]);
        try (EtcdStore store = EtcdStore.connect(arguments[0]);
                PartitionMembership member = PartitionedWorkload.of(store, "totals", PARTITIONS)
                        .member(arguments[2])
                        .ttl(Duration.ofSeconds(2))
                        .rebalanceDelay(Duration.ofMillis(500))
                        .join(partition -> consume(partition, directory))) {
            member.joined().join();
            Thread.currentThread().join(); // until the process is stopped, which hands the partitions over
        }
    }

    private static void consume(Partition partition, Path directory) throws IOException, InterruptedException {
        System.out.println("consumes " + partition);
        Path log = directory.resolve(partition.index() + ".log");
        FileGuard total = FileGuard.at(directory.resolve(partition.index() + ".total"));
        long seenBytes = 0;
        while (!partition.drainRequested().isDone()) {
            if (Files.exists(log) && Files.size(log) > seenBytes) {
                seenBytes = Files.size(log);
                // The sum and the offset change in one guarded write, so each number counts once.
                total.update(partition.term(), draft -> draft.write(advance(draft.text(), Files.readString(log))));
            }
            Thread.sleep(100);
        }
    }

    /** A state is the sum, a blank, and the offset in the log. */
    private static String advance(String state, String log) {
        String[] before = (state.isEmpty() ? "0 0" : state).split(" ", 2);
        int end = log.lastIndexOf('\n') + 1;
        long added = log.substring(Integer.parseInt(before[1]), end)
                .lines()
                .mapToLong(Long::parseLong)
                .sum();
        return (Long.parseLong(before[0]) + added) + " " + end;
    }
}
