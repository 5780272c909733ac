package io.mandate.cli.node;

import io.mandate.cli.dryrun.Places;
import io.mandate.cli.dryrun.Report;
import io.mandate.cli.dryrun.SnapshotFit;
import io.mandate.server.backup.BackupSchedule;
import io.mandate.server.cluster.InitialCluster;
import io.mandate.server.memory.DataSize;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.tls.TlsMisfits;
import io.mandate.server.tls.TlsOptions;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * {@code mandate server --dry-run}. Each check reads only the settings that it needs, so that one wrong setting hides
 * no other problem.
 */
final class DryRun {
    @Option(
            names = "--dry-run",
            description = "Start nothing and write nothing, but report all that would not fit, also while etcd runs "
                    + "with these settings. Exit code 0: all fits; 1: something does not.")
    boolean isWanted;

    @Option(
            names = "--from-snapshot",
            paramLabel = "FILE",
            description = "With --dry-run: check this snapshot too, of etcd or of Mandate, and name the heap for it.")
    private @Nullable Path snapshot;

    /**
     * Refuses {@code --from-snapshot} without {@code --dry-run}. The node would otherwise serve an empty store to a
     * user who believes that it restores the snapshot.
     */
    void refuseSnapshotAtStart(Findings findings) {
        if (snapshot != null && !isWanted) {
            findings.fault("--from-snapshot needs --dry-run: 'mandate snapshot restore' fills a data directory");
        }
    }

    /** Prints the report on the settings that {@code sources} has put into {@code flags}; returns the exit code. */
    int run(NodeFlags flags, SettingSources sources, PrintWriter out) {
        Report report = new Report();
        sources.findings().ignored().forEach(it -> report.note(it.origin() + " is ignored: " + it.cause()));
        sources.findings().faults().forEach(fault -> report.misfit(sources.withOrigins(fault)));
        List<String> unreadable = flags.faultsOfFiles();
        unreadable.forEach(fault -> report.misfit(sources.withOrigins(fault)));
        List<URI> peerUrls = urls(flags.listenPeerUrls);
        Optional<InitialCluster> cluster =
                ifRight(() -> flags.member.toCluster(peerUrls.size() == 1 ? peerUrls.getFirst() : null));
        checkCertificates(flags, cluster.orElse(null), unreadable, report);

        Places places = new Places(report);
        ifRight(() -> flags.auth.toOptions(false, new Findings()))
                .flatMap(auth -> Optional.ofNullable(auth.auditLog()))
                .ifPresent(file -> places.file("--audit-log", file));
        Stream.of(flags.listenClientUrls, flags.listenClientHttpUrls, flags.listenMetricsUrls, flags.listenPeerUrls)
                .flatMap(given -> urls(given).stream())
                .forEach(places::address);
        ifRight(flags.backup::toSchedule)
                .map(BackupSchedule::directory)
                .ifPresent(directory -> places.directory("--snapshot-dir", directory));
        DataSize size =
                checkSnapshot(flags, cluster.map(it -> it.peerUrls().size()).orElse(0), report);
        ifRight(flags.member::dataDirectory).ifPresent(directory -> places.dataDirectory(directory, size.bytes()));
        return report.print(out);
    }

    private DataSize checkSnapshot(NodeFlags flags, int members, Report report) {
        if (snapshot == null) {
            report.note("no data were checked: add --from-snapshot FILE");
            return DataSize.NONE;
        }
        long quotaBytes = flags.quotaBytes == 0 ? NodeFlags.DEFAULTS.api().quotaBytes() : flags.quotaBytes;
        return new SnapshotFit(
                        MemoryBudget.ofThisJvm(),
                        quotaBytes < 0 ? Long.MAX_VALUE : quotaBytes,
                        flags.requestBytesMax,
                        flags.groups,
                        members)
                .check(snapshot, report);
    }

    private static void checkCertificates(
            NodeFlags flags, @Nullable InitialCluster cluster, List<String> unreadable, Report report) {
        List<URI> advertised = urls(flags.advertiseClientUrls == null ? List.of() : flags.advertiseClientUrls);
        // A host that the certificate lacks is only a note, because clients may use another name than the advertised
        // one.
        ifRight(() -> flags.tls.forClients(List.of(), new Findings()))
                .filter(tls -> opens("client", tls, unreadable, report))
                .ifPresent(tls -> TlsMisfits.ofHosts(tls, advertised).forEach(report::note));
        Optional<TlsOptions> peers = ifRight(() -> flags.tls.forPeers(null, new Findings()))
                .filter(tls -> opens("peer", tls, unreadable, report));
        if (peers.isPresent() && cluster != null && cluster.peerUrls().size() > 1) {
            List<URI> own =
                    Stream.ofNullable(cluster.peerUrls().get(cluster.name())).toList();
            TlsMisfits.ofHosts(peers.get(), own).forEach(report::misfit);
            TlsMisfits.amongMembers(peers.get()).forEach(report::misfit);
        }
    }

    private static boolean opens(String port, TlsOptions tls, List<String> unreadable, Report report) {
        Optional<String> refusal = TlsMisfits.ofOpening(port, tls);
        refusal.filter(text -> unreadable.stream().noneMatch(text::contains)).ifPresent(report::misfit);
        if (refusal.isEmpty()) {
            TlsMisfits.ofValidity(tls).forEach(report::misfit);
        }
        return refusal.isEmpty();
    }

    private static List<URI> urls(List<String> given) {
        return given.stream()
                .flatMap(url -> ifRight(() -> FlagUrls.of("", List.of(url))).stream())
                .flatMap(List::stream)
                .toList();
    }

    /**
     * Evaluates a part of the settings; empty if the part is not set or is invalid. The error is dropped, because it
     * was already recorded when the settings were read.
     */
    private static <T> Optional<T> ifRight(Supplier<@Nullable T> part) {
        return Optional.ofNullable(new Findings().attempt(part));
    }
}
