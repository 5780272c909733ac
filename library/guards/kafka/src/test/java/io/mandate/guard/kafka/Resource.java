package io.mandate.guard.kafka;

import io.mandate.election.Term;
import io.mandate.election.guard.GuardedWork;
import io.mandate.testkit.internal.StoppedTerm;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.producer.ProducerRecord;

/** A new resource for one test: the entries that have its name as their key, and the guards that were opened. */
final class Resource implements AutoCloseable {
    final String name = "resource-" + UUID.randomUUID();

    private final Cluster cluster;
    private final List<KafkaGuard<String, String>> guards = new CopyOnWriteArrayList<>();

    Resource(Cluster cluster) {
        this.cluster = cluster;
    }

    /** As its holder sees it, who does not learn of a successor. */
    static Term term(long token) {
        return StoppedTerm.of("election", "candidate", token);
    }

    static Runnable throwing(RuntimeException failure) {
        return () -> {
            throw failure;
        };
    }

    String transactionalId() {
        return Cluster.FENCES + ":" + name;
    }

    KafkaGuardBuilder<String, String> builder() {
        return cluster.guard(name, Map.of());
    }

    KafkaGuard<String, String> open() {
        return open(builder());
    }

    KafkaGuard<String, String> open(KafkaGuardBuilder<String, String> builder) {
        return open(builder, new Interleaving());
    }

    KafkaGuard<String, String> open(Interleaving steps) {
        return open(builder(), steps);
    }

    KafkaGuard<String, String> open(KafkaGuardBuilder<String, String> builder, Interleaving steps) {
        KafkaGuard<String, String> guard = builder.build(steps::around);
        guards.add(guard);
        return guard;
    }

    ProducerRecord<String, String> entry(String value) {
        return new ProducerRecord<>(Cluster.ENTRIES, name, value);
    }

    GuardedWork<KafkaDraft<String, String>, String> sending(String value) {
        return draft -> {
            draft.send(entry(value));
            return value;
        };
    }

    List<String> entries() {
        return cluster.committed(Cluster.ENTRIES, name);
    }

    @Override
    public void close() {
        guards.forEach(KafkaGuard::close);
    }
}
