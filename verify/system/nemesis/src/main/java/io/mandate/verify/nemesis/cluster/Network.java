package io.mandate.verify.nemesis.cluster;

import static io.mandate.verify.nemesis.rig.Programs.attempt;
import static io.mandate.verify.nemesis.rig.Programs.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A network namespace for each node. The namespace of this JVM routes between them, so its rules see all that the nodes
 * send to each other. The clients' packets are not forwarded, and always arrive.
 */
final class Network {
    static final int NODES_MAX = 5;

    /** The chain of iptables, so that its rules are counted and removed with the others. */
    private static final String CHAIN = "ip filter FORWARD";

    private static final Pattern COUNTED = Pattern.compile("counter packets [1-9]");

    private static final Pattern COUNTED_BYTES = Pattern.compile("counter packets \\d+ bytes (\\d+)");

    /** 8 MB a second to each node, with a queue of 50 ms. */
    private static final String SLOW_RATE = "64mbit";

    private static final int SLOW_QUEUE_BYTES = 400_000;

    private Network() {}

    /** Fails unless this JVM has an empty namespace, so the machine's own network is never changed. */
    static Network create() {
        if (run("ip", "-o", "link", "show", "up").lines().findAny().isPresent()) {
            throw new IllegalStateException("this network namespace is in use: start the run by ./dev nemesis");
        }
        run("ip", "link", "set", "lo", "up");
        for (int node = 0; node < NODES_MAX; node++) {
            String name = namespace(node);
            run("ip", "netns", "add", name);
            run("ip", "link", "add", name, "type", "veth", "peer", "name", "eth0", "netns", name);
            run("ip", "address", "add", router(node) + "/24", "dev", name);
            run("ip", "link", "set", name, "up");
            run("ip", "-n", name, "address", "add", host(node) + "/24", "dev", "eth0");
            run("ip", "-n", name, "link", "set", "eth0", "up");
            run("ip", "-n", name, "link", "set", "lo", "up");
            run("ip", "-n", name, "route", "add", "default", "via", router(node));
        }
        try {
            Files.writeString(Path.of("/proc/sys/net/ipv4/ip_forward"), "1");
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        run("nft", "add table ip filter; add chain " + CHAIN + " { type filter hook forward priority 0; }");
        return new Network();
    }

    private static String namespace(int node) {
        return "node" + (node + 1);
    }

    private static String router(int node) {
        return "10.77." + (node + 1) + ".1";
    }

    static String host(int node) {
        return "10.77." + (node + 1) + ".2";
    }

    static List<String> hosts(int nodes) {
        return IntStream.range(0, nodes).mapToObj(Network::host).toList();
    }

    /** What runs a program in a node's namespace. */
    List<String> enter(int node) {
        return List.of("nsenter", "--net=/run/netns/" + namespace(node));
    }

    /** Drops the packets that match, in the words of nftables. */
    void drop(String match) {
        run("nft", "add rule " + CHAIN + " " + match + " counter drop");
    }

    /** Drops all packets between the two sides. */
    void separate(List<Integer> one, List<Integer> other) {
        drop("ip saddr " + set(one) + " ip daddr " + set(other));
        drop("ip saddr " + set(other) + " ip daddr " + set(one));
    }

    private static String set(List<Integer> nodes) {
        return "{ " + String.join(", ", nodes.stream().map(Network::host).toList()) + " }";
    }

    /** Hands all packets to the program that serves queue 0. Some kernels have no queue for nftables itself. */
    void queue() {
        run("iptables-nft", "--append", "FORWARD", "--jump", "NFQUEUE", "--queue-num", 0);
    }

    /** Sends all packets through a slow class of their link. The clients' packets have no class, and pass it by. */
    void throttle() {
        for (int node = 0; node < NODES_MAX; node++) {
            String link = namespace(node);
            attempt("tc", "qdisc", "del", "dev", link, "root");
            run("tc", "qdisc", "add", "dev", link, "root", "handle", "1:", "htb");
            run("tc", "class", "add", "dev", link, "parent", "1:", "classid", "1:1", "htb", "rate", SLOW_RATE);
            run("tc", "qdisc", "add", "dev", link, "parent", "1:1", "bfifo", "limit", SLOW_QUEUE_BYTES);
        }
        run("nft", "add rule " + CHAIN + " counter meta priority set 1:1");
    }

    /** How many bytes the first rule has met. */
    long bytes() {
        Matcher counted = COUNTED_BYTES.matcher(run("nft", "list chain " + CHAIN));
        return counted.find() ? Long.parseLong(counted.group(1)) : 0;
    }

    /** Removes all rules, and returns whether one of them has met a packet. */
    boolean heal() {
        boolean met = COUNTED.matcher(run("nft", "list chain " + CHAIN)).find();
        run("nft", "flush chain " + CHAIN);
        return met;
    }
}
