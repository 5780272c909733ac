package io.mandate.cli.node;

import static java.util.Objects.requireNonNull;

import io.mandate.cli.exit.SettingException;
import io.mandate.server.cluster.InitialCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * The member whose data directory a restore creates. Settings that the restore's flags leave open come from the node's
 * own flags, variables and configuration file, so that the node later finds the data.
 *
 * @param notices which settings were taken from those sources, or why they were not
 */
public record RestoreTarget(InitialCluster cluster, Path dataDirectory, List<String> notices) {
    private static final List<String> SHARED = List.of(
            "--name",
            "--data-dir",
            "--initial-cluster",
            "--initial-cluster-token",
            "--initial-advertise-peer-urls",
            "--listen-peer-urls");

    /** If all these flags are given, a restore need not read the variables and configuration file of this machine. */
    private static final Set<String> SUFFICIENT = Set.of("--name", "--data-dir", "--initial-cluster");

    private static final String FILE = "--config-file";

    /**
     * Finds the member.
     *
     * @param restore the flags of the restore, which rank first
     * @param nodeFlags the words after {@code mandate server}
     * @throws SettingException if the settings name no member, or leave its directory in doubt
     */
    public static RestoreTarget of(ParseResult restore, List<String> nodeFlags, Map<String, String> environment) {
        Map<String, String> given = new LinkedHashMap<>();
        for (OptionSpec option : restore.matchedOptions()) {
            if (isShared(option.longestName())) {
                given.put(option.longestName(), String.join(",", option.stringValues()));
            }
        }
        for (String flag : List.of("--initial-cluster", FILE)) {
            if ("".equals(given.get(flag))) {
                throw new SettingException(flag + " is empty: give it a value, or leave it out");
            }
        }
        boolean namesSources = !nodeFlags.isEmpty() || given.containsKey(FILE);
        if (!namesSources && given.keySet().containsAll(SUFFICIENT)) {
            return read(given, List.of(), Map.of());
        }
        try {
            return read(given, nodeFlags, sharedOf(environment));
        } catch (SettingException misfit) {
            if (namesSources || !given.containsKey("--data-dir")) {
                throw misfit;
            }
            // Fall back to the flags alone: they may be for another node than the one configured on this machine.
            RestoreTarget alone = read(given, List.of(), Map.of());
            return new RestoreTarget(
                    alone.cluster,
                    alone.dataDirectory,
                    List.of("only the flags count, and not the node's variables or file: " + misfit.getMessage()));
        }
    }

    private static boolean isShared(String flag) {
        return SHARED.contains(flag) || flag.equals(FILE);
    }

    /** Returns only the variables that affect a restore, so that a wrong value in another variable cannot stop it. */
    private static Map<String, String> sharedOf(Map<String, String> environment) {
        Map<String, String> shared = new HashMap<>(environment);
        shared.keySet()
                .removeIf(variable -> !isShared(variable.replaceFirst("^(ETCD|MANDATE(_DEFAULT)?)_", "--")
                        .toLowerCase(Locale.ROOT)
                        .replace('_', '-')));
        return shared;
    }

    private static RestoreTarget read(
            Map<String, String> given, List<String> nodeFlags, Map<String, String> environment) {
        ServerCommand node = new ServerCommand();
        List<Setting> above = given.entrySet().stream()
                .map(flag ->
                        new Setting(flag.getKey().substring(2), flag.getValue(), Setting.Source.FLAG, flag.getKey()))
                .toList();
        SettingSources sources = node.merge(above, nodeFlags, environment);
        Findings findings = sources.findings();
        if (node.dryRun.isWanted) {
            findings.fault("a restore has no --dry-run: use 'mandate snapshot status' to check the file");
        }
        if (given.containsKey("--initial-cluster") && !given.containsKey("--initial-advertise-peer-urls")) {
            // Take the member's URL from --initial-cluster. This machine's advertised URL may be that of another node.
            node.flags.member.initialAdvertisePeerUrls = null;
        }
        InitialCluster cluster = findings.attempt(node.flags::toStoppedCluster);
        Path dataDirectory = findings.attempt(node.flags.member::dataDirectory);
        findings.requireNoFault(sources::withOrigins);
        List<String> notices = new ArrayList<>(sources.originsOf(String.join(" ", SHARED)));
        findings.ignored().stream()
                .filter(Findings.Ignored::suspicious)
                .forEach(ignored -> notices.add(ignored.origin() + " is ignored: " + ignored.cause()));
        return new RestoreTarget(requireNonNull(cluster), requireNonNull(dataDirectory), notices);
    }
}
