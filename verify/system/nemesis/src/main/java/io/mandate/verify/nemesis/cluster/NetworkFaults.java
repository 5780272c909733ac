package io.mandate.verify.nemesis.cluster;

import static io.mandate.testkit.Eventually.holdsWithin;

import io.mandate.verify.nemesis.cluster.Fault.Injected;
import io.mandate.verify.process.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Faults between the nodes. Each has fired if its rules have met a packet. */
final class NetworkFaults {
    private NetworkFaults() {}

    static Injected cutOffMinority(Testbed testbed, Machine victim) {
        List<Integer> order = testbed.shuffledBehind(victim);
        int minority = 1 + testbed.random.nextInt(order.size() / 2);
        return separate(testbed, order.subList(0, minority), order.subList(minority, order.size()));
    }

    static Injected leaveNoMajority(Testbed testbed, Machine victim) {
        List<Integer> order = testbed.shuffledBehind(victim);
        int half = order.size() / 2;
        separate(testbed, order.subList(0, half), order.subList(half, order.size()));
        return separate(testbed, order.subList(half, 2 * half), order.subList(2 * half, order.size()));
    }

    /** Two halves, each of which has a majority with the one node that reaches both. */
    static Injected bridge(Testbed testbed, Machine victim) {
        List<Integer> order = testbed.shuffledBehind(victim);
        int half = order.size() / 2;
        return separate(testbed, order.subList(0, half), order.subList(half + 1, order.size()));
    }

    private static Injected separate(Testbed testbed, List<Integer> one, List<Integer> other) {
        testbed.journal.note("cut between " + machines(testbed, one) + " and " + machines(testbed, other));
        testbed.harm.separate(one, other);
        testbed.workshop.network().separate(one, other);
        return testbed.workshop.network()::heal;
    }

    private static List<Machine> machines(Testbed testbed, List<Integer> indexes) {
        return indexes.stream().map(testbed.machines::get).toList();
    }

    /** TCP needs both directions, so a partition is one-way by who has opened a connection. */
    static Injected cutOutgoing(Testbed testbed, Machine victim) {
        return drop(
                testbed,
                "ip saddr " + Network.host(victim.index()) + " tcp sport != "
                        + victim.node().peerPort());
    }

    static Injected cutIncoming(Testbed testbed, Machine victim) {
        return drop(
                testbed,
                "ip daddr " + Network.host(victim.index()) + " tcp dport "
                        + victim.node().peerPort());
    }

    static Injected lose(Testbed testbed, Machine unused) {
        return drop(testbed, "numgen random mod 100 < " + testbed.random.nextInt(5, 30));
    }

    private static Injected drop(Testbed testbed, String match) {
        testbed.journal.note("dropping " + match);
        testbed.workshop.network().drop(match);
        return testbed.workshop.network()::heal;
    }

    static Injected throttle(Testbed testbed, Machine unused) {
        testbed.workshop.network().throttle();
        return testbed.workshop.network()::heal;
    }

    static Injected delay(Testbed testbed, Machine unused) {
        String millis = Integer.toString(testbed.random.nextInt(10, 50));
        testbed.journal.note("each packet waits " + millis + " ms, and up to as much again");
        Path scratch = testbed.workshop.scratch();
        ServerProcess delay = ServerProcess.start(
                "delay", List.of(testbed.workshop.delayProgram().toString(), millis), scratch, scratch.resolve("log"));
        testbed.atClose(delay::close);
        if (!holdsWithin(Duration.ofSeconds(10), () -> delay.logContains("ready"))) {
            throw new IllegalStateException("packets cannot be delayed" + delay.logTail());
        }
        testbed.workshop.network().queue();
        return () -> {
            try (delay) {
                return testbed.workshop.network().heal() && delay.isAlive();
            }
        };
    }
}
