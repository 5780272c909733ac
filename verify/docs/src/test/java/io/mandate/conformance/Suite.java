package io.mandate.conformance;

import io.mandate.testkit.CasStoreConformance;
import io.mandate.testkit.StoreConformance;
import io.mandate.testkit.internal.tools.ElectionFailoverConformance;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The checks of one class of the test kit.
 *
 * @param title its column in the summary
 * @param text what it tests, and on which stores
 */
record Suite(String title, String text, List<Check> checks) {
    private static final Map<String, List<String>> TEXTS = Map.of(
            "KeyConformance", List.of("Keys", "Reads, conditional writes, deletes and growing tokens."),
            "LeaseConformance", List.of("Leases", "A lease keeps its keys until it ends."),
            "BatchConformance", List.of("Batches", "Several reads or writes in one request."),
            "PartitionConformance", List.of("Partitions", "Three members share a workload."),
            "JobConformance", List.of("Jobs", "Another client lists, pauses and runs a job."),
            "StoreConformance", List.of("Requests", "Limits, watches and closed connections."),
            "CasStoreConformance",
                    List.of("Records", "Compare-and-set below emulated leases; on PostgreSQL without notifications."),
            "FailoverConformance", List.of("Failover", "Writes survive when the store's leader dies."),
            "ElectionFailoverConformance",
                    List.of("Server killed", "Twenty elections go on while a server is killed."));

    /** All suites, each after those that it builds on. */
    static List<Suite> all() {
        return Stream.<Class<?>>of(StoreConformance.class, CasStoreConformance.class, ElectionFailoverConformance.class)
                .flatMap(suite -> withParents(suite).stream())
                .map(Suite::of)
                .filter(suite -> !suite.checks.isEmpty())
                .toList();
    }

    private static Deque<Class<?>> withParents(Class<?> suite) {
        Deque<Class<?>> classes = new ArrayDeque<>();
        for (Class<?> next = suite; next != Object.class; next = next.getSuperclass()) {
            classes.addFirst(next);
        }
        return classes;
    }

    private static Suite of(Class<?> suite) {
        List<Check> checks = Arrays.stream(suite.getDeclaredMethods())
                .filter(method -> method.isAnnotationPresent(Test.class))
                .map(Check::of)
                .sorted(Comparator.comparing(Check::method))
                .toList();
        List<String> texts = TEXTS.getOrDefault(suite.getSimpleName(), List.of(suite.getSimpleName(), ""));
        return new Suite(texts.get(0), texts.get(1), checks);
    }
}
