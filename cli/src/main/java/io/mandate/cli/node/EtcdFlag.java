package io.mandate.cli.node;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A flag of etcd 3.4 to 3.7 that a node does not implement. It is ignored, or refused if ignoring it could weaken
 * safety. docs/server/etcd-flags.md is generated from this table.
 *
 * @param name the name without leading hyphens and without the prefix {@code experimental-}
 * @param harmless a regular expression of the values that are ignored; all others are refused
 * @param unless the condition under which every value is ignored
 */
record EtcdFlag(String name, boolean isSwitch, String harmless, Unless unless, String reason) {
    static final String ANY = "(?s).*";

    /** A condition on the other settings under which a flag has no effect in etcd either, and so can be ignored. */
    enum Unless {
        NEVER(""),
        MEMBERS_KNOWN("initial-cluster or the data directory names the members"),
        ONLY_TLS("all client URLs have TLS");

        final String text;

        Unless(String text) {
            this.text = text;
        }
    }

    /** All such flags. In this table, an exclamation mark after a name marks a boolean flag. */
    static final List<EtcdFlag> ALL = Stream.of(
                    ignored(
                            "a node keeps its data in memory, and has no bbolt file to tune or defragment",
                            "backend-batch-interval backend-batch-limit backend-bbolt-freelist-type"
                                    + " bootstrap-defrag-threshold-megabytes compaction-batch-limit"
                                    + " compaction-sleep-interval stop-grpc-service-on-defrag!"
                                    + " txn-mode-write-with-shared-buffer! memory-mlock!"),
                    ignored(
                            "a node keeps its log in data-dir, and decides itself how much of it and of snapshots",
                            "wal-dir max-wals max-snapshots snapshot-catchup-entries snapshot-catch-up-entries"),
                    ignored("a node always calls fsync before it acknowledges a write", "unsafe-no-fsync!"),
                    ignored(
                            "a node always checks its files and compares its data with the other members",
                            "initial-corrupt-check! corrupt-check-time compact-hash-check-enabled!"
                                    + " compact-hash-check-time"),
                    ignored(
                            "a node always tells the next leader when idle leases end",
                            "enable-lease-checkpoint! enable-lease-checkpoint-persist!"),
                    ignored(
                            "the rules for elections and for changes of members are fixed",
                            "pre-vote! strict-reconfig-check! initial-election-tick-advance! max-learners"),
                    ignored("what etcd's gates switch is either always on or does not exist here", "feature-gates"),
                    ignored(
                            "a cluster is not downgraded through the API",
                            "downgrade-check-time next-cluster-version-compatible!"),
                    ignored(
                            "the limits and timeouts of connections are fixed",
                            "grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout"
                                    + " max-concurrent-streams raft-read-timeout raft-write-timeout"
                                    + " socket-reuse-address! socket-reuse-port! grpc-additional-server-options"),
                    ignored(
                            "a node logs to standard error only",
                            "logger log-output log-outputs enable-log-rotation! log-rotation-config-json"),
                    ignored("log-level sets the one level of a node's log", "debug! log-package-levels"),
                    ignored(
                            "a node neither traces nor profiles requests",
                            "enable-pprof! warning-apply-duration warning-unary-request-duration"
                                    + " enable-distributed-tracing! distributed-tracing-address"
                                    + " distributed-tracing-instance-id distributed-tracing-sampling-rate"
                                    + " distributed-tracing-service-name"),
                    ignored("the v2 API is not served", "enable-v2! enable-v2v3 v2-deprecation"),
                    ignored(
                            "it belongs to the proxy or to discovery, which a node does not have",
                            "proxy-dial-timeout proxy-failure-wait proxy-read-timeout proxy-refresh-interval"
                                    + " proxy-write-timeout discovery-fallback discovery-proxy discovery-srv-name"
                                    + " discovery-cacert discovery-cert discovery-key discovery-user discovery-client"
                                    + " discovery-password discovery-dial-timeout discovery-request-timeout"
                                    + " discovery-keepalive-time discovery-keepalive-timeout"
                                    + " discovery-insecure-transport! discovery-insecure-skip-tls-verify!"),
                    ignored(
                            "the JSON gateway makes no connection of its own, so it needs no certificate",
                            "client-cert-file client-key-file"),
                    ignored("a node chooses the validity of its self-signed certificate", "self-signed-cert-validity"),
                    ignored(
                            "a member's certificate must always be valid for the host in its peer URL",
                            "peer-skip-client-san-verification! skip-client-san-verification!"),
                    ignored(
                            "etcd ignores it too",
                            "cluster-active-size cluster-remove-delay cluster-sync-interval config force"
                                    + " max-result-buffer max-retry-attempts peer-heartbeat-interval"
                                    + " peer-election-timeout retry-interval snapshot v vv"
                                    + " test.coverprofile test.outputdir"),
                    refused(
                            "",
                            Unless.MEMBERS_KNOWN,
                            "a node does not discover its cluster, and would serve alone: list the members in"
                                    + " initial-cluster",
                            "discovery discovery-srv discovery-token discovery-endpoints"),
                    refused("off", Unless.NEVER, "a node is no proxy, and would begin a store of its own", "proxy"),
                    refused(
                            "\\*",
                            Unless.ONLY_TLS,
                            "a node does not check the Host header: use TLS with trusted-ca-file, or set cors",
                            "host-whitelist"))
            .flatMap(List::stream)
            .toList();

    private static List<EtcdFlag> ignored(String reason, String names) {
        return refused(ANY, Unless.NEVER, reason, names);
    }

    private static List<EtcdFlag> refused(String harmless, Unless unless, String reason, String names) {
        return Stream.of(names.split(" "))
                .map(name -> new EtcdFlag(name.replace("!", ""), name.endsWith("!"), harmless, unless, reason))
                .toList();
    }

    static Optional<EtcdFlag> named(String name) {
        return ALL.stream().filter(flag -> flag.name.equals(name)).findFirst();
    }

    /** Whether the flag is ignored whatever its value, so that the value need not be parsed. */
    static boolean isAlwaysIgnored(String name) {
        return named(name).filter(flag -> flag.harmless.equals(ANY)).isPresent();
    }

    /** Notes that the setting has no effect, or that it is refused. */
    void judge(Setting setting, Predicate<Unless> holds, Findings findings) {
        if (harmless.equals(ANY)) {
            findings.ignored(setting.origin(), reason, false);
        } else if (setting.items().stream().anyMatch(item -> item.matches(harmless))) {
            findings.ignored(setting.origin(), "a node always works so", false);
        } else if (holds.test(unless)) {
            findings.ignored(setting.origin(), unless.text, false);
        } else {
            findings.fault(setting.origin() + " is refused, because " + reason);
        }
    }
}
