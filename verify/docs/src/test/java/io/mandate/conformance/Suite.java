package io.mandate.conformance;

import io.mandate.testkit.CasStoreConformance;
import io.mandate.testkit.ElectionFailoverConformance;
import io.mandate.testkit.StoreConformance;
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
            "KeyConformance", List.of("Keys", "Reads, conditional writes and deletes, and fencing tokens that grow."),
            "LeaseConformance", List.of("Leases", "A lease keeps its keys while it is renewed, and ends with them."),
            "BatchConformance", List.of("Batches", "Several reads or writes in one request."),
            "PartitionConformance", List.of("Partitions", "A workload that is shared by three members."),
            "JobConformance", List.of("Jobs", "A job that another client lists, pauses and runs."),
            "StoreConformance", List.of("Requests", "Limits, watches, and what happens when a connection is closed."),
            "CasStoreConformance",
                    List.of(
                            "Records",
                            "Compare-and-set, below the leases that Mandate emulates. etcd and Mandate have leases of"
                                    + " their own. These tests run PostgreSQL without notifications."),
            "FailoverConformance",
                    List.of("Failover", "The leader of several servers dies, or its standby takes its place."),
            "ElectionFailoverConformance",
                    List.of(
                            "Elections",
                            "Twenty elections go on while the store loses its leader. On Mandate, etcd, PostgreSQL,"
                                    + " MongoDB and Cassandra, this suite is among the long tests."));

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
