package io.mandate.verify.election;

import io.mandate.election.Term;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.election.store.Stores;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * A process that is a member of a workload, and prints {@code owns N} whenever the number of its valid terms changes.
 */
final class CountingMember {
    static final String OWNS = "owns ";

    private final Set<Term> terms = ConcurrentHashMap.newKeySet();
    private long printed;

    private CountingMember() {}

    static List<String> command(String store, String member, int partitions, Duration ttl) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                CountingMember.class.getName(),
                store,
                member,
                Integer.toString(partitions),
                ttl.toString());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // It prints until the process is killed.
    public static void main(String[] arguments) {
        CountingMember member = new CountingMember();
        PartitionedWorkload.of(Stores.open(arguments[0]), "orders", Integer.parseInt(arguments[2]))
                .member(arguments[1])
                .ttl(Duration.parse(arguments[3]))
                .joinAsync(partition -> {
                    member.terms.add(partition.term());
                    return partition
                            .drainRequested()
                            .exceptionally(lost -> null)
                            .thenRun(() -> member.terms.remove(partition.term()));
                });
        Executors.newSingleThreadScheduledExecutor()
                .scheduleWithFixedDelay(member::print, 0, 100, TimeUnit.MILLISECONDS);
    }

    private void print() {
        long owned = terms.stream().filter(term -> !term.remaining().isZero()).count();
        if (owned != printed) {
            printed = owned;
            System.out.println(OWNS + owned);
        }
    }
}
