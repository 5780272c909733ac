package io.mandate.server.raft.host;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.AuthState;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.RevisionClock;
import io.mandate.server.files.DamagedFileException;
import io.mandate.server.log.SalvagedLog;
import io.mandate.server.meter.Quoted;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.identity.DiskRepair;
import io.mandate.server.raft.identity.IdentityFile;
import io.mandate.server.raft.identity.RefusedDisk;
import io.mandate.server.raft.identity.UntrustedDisk;
import io.mandate.server.raft.snapshot.SalvagedSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads all usable data from a locked and possibly damaged data directory for {@code --force-new-cluster}, and logs
 * what is lost. It changes no file. {@link GroupSalvage} has the rules.
 */
final class Salvage {
    private static final Logger LOG = LoggerFactory.getLogger(Salvage.class);

    /** How many findings of damage are logged. More would only flood the log. */
    private static final int DAMAGE_LOGGED_MAX = 100;

    private final ReplicaOptions node;
    private final Path directory;
    private final List<String> damage = new ArrayList<>();
    private final List<GroupSalvage> groups = new ArrayList<>();
    private final OptionalLong cluster;
    private final HighWaterMarks marks;

    /**
     * Reads the directory.
     *
     * @throws IdentityException if the directory has another number of groups, or a format that this release cannot
     *     read
     */
    Salvage(ReplicaOptions node) throws IOException {
        this.node = node;
        this.directory = node.dataDirectory();
        this.cluster = readIdentity();
        this.marks = new HighWaterMarks(placeOf(DiskRepair.HIGH_WATER));
        readMarksOfDamage();
        try (SalvagedLog log = SalvagedLog.read(placeOf("log").resolve("log"))) {
            damage.addAll(log.damage());
            if (cluster.isEmpty()) {
                requireGroups(log);
            }
            int count = node.settings().groups();
            for (int group = 0; group < count; group++) {
                SalvagedSnapshot snapshot = SalvagedSnapshot.read(placeOf("snapshots"), cluster, group, count);
                damage.addAll(snapshot.damage());
                GroupSalvage salvaged = new GroupSalvage(log, snapshot, group, count);
                groups.add(salvaged);
                if (salvaged.endsAtAGap()
                        && log.damage().isEmpty()
                        && snapshot.damage().isEmpty()) {
                    damage.add("no file has entry " + (salvaged.lastIndex() + 1) + " of group " + group
                            + ": a snapshot in snapshots/" + group
                            + " is missing, or a segment at the start of the log");
                }
            }
        }
    }

    /**
     * Returns the directory from which to read a file: the one to which an interrupted repair has moved it, or else the
     * data directory. What such a repair has created in place of a moved file holds no data.
     */
    static Path placeOf(Path directory, String name) {
        Path moved = directory.resolve(DiskRepair.UNFINISHED);
        return Files.exists(moved.resolve(name)) ? moved : directory;
    }

    private Path placeOf(String name) {
        return placeOf(directory, name);
    }

    private OptionalLong readIdentity() {
        try {
            return OptionalLong.of(IdentityFile.clusterIn(placeOf(IdentityFile.FILE), node));
        } catch (DamagedFileException damaged) {
            damage.add(damaged.problem());
            return OptionalLong.empty();
        }
    }

    private void readMarksOfDamage() {
        try {
            UntrustedDisk.requireTrusted(placeOf(UntrustedDisk.FILE));
        } catch (DamagedFileException untrusted) {
            damage.add(untrusted.problem());
        }
        if (Files.exists(directory.resolve(RefusedDisk.FILE))) {
            damage.add(directory.resolve(RefusedDisk.FILE) + " says that another member has the data of an earlier"
                    + " cluster, which this node lacks");
        }
    }

    /**
     * Checks {@code --groups} against the log and the snapshots, if the identity file is unreadable. The number must be
     * right, because it determines which group has each election.
     */
    private void requireGroups(SalvagedLog log) {
        int found = log.groups();
        while (Files.isDirectory(placeOf("snapshots").resolve("snapshots").resolve(Integer.toString(found)))) {
            found++;
        }
        if (found > 0 && found != node.settings().groups()) {
            throw new IdentityException("data directory " + directory + " has the files of " + found + " groups, and"
                    + " is opened with --groups " + node.settings().groups() + ": start with --groups " + found);
        }
    }

    /** Throws a {@link DamagedFileException} for the first damage, if there is any. */
    void requireUndamaged() {
        if (!damage.isEmpty()) {
            throw new DamagedFileException(damage.get(0));
        }
    }

    /** Logs the damage, and what each group has kept and lost. */
    void report() {
        damage.stream()
                .limit(DAMAGE_LOGGED_MAX)
                .forEach(problem -> LOG.warn("salvage-damage problem={}", Quoted.of(problem)));
        for (int number = 0; number < groups.size(); number++) {
            GroupSalvage group = groups.get(number);
            LOG.warn(
                    "salvaged group={} last-index={} revision={} lost={}",
                    number,
                    group.lastIndex(),
                    group.keyspace().revision(),
                    Quoted.of(group.loss().orElse("nothing that this node had")));
        }
    }

    private boolean isWhole() {
        return damage.isEmpty()
                && groups.stream().allMatch(group -> group.loss().isEmpty());
    }

    /** Throws an {@link IdentityException} if data were lost and all the salvaged keyspaces are empty. */
    void requireData() {
        if (!isWhole() && keyspaces().stream().allMatch(Salvage::isEmpty)) {
            Path copy = directory.resolve(DiskRepair.LATEST);
            throw new IdentityException("data directory " + directory + " has no data that can be read, and a new"
                    + " cluster of it would be empty" + (damage.isEmpty() ? "" : ": " + damage.get(0))
                    + ". No file has changed. Check --data-dir, force another member, or restore a backup"
                    + (Files.exists(copy)
                            ? ". A repair has set this node's earlier files aside: to force those, move " + copy
                                    + " elsewhere and name it as --data-dir"
                            : ""));
        }
    }

    private static boolean isEmpty(Keyspace keyspace) {
        return keyspace.revision() == 1 && keyspace.auth().equals(AuthState.INITIAL);
    }

    /** The id of the cluster; 0 if it is unknown. */
    long clusterId() {
        return cluster.orElse(0);
    }

    List<Keyspace> keyspaces() {
        return groups.stream().map(GroupSalvage::keyspace).toList();
    }

    /**
     * Raises the revision of each group that may have lost entries, so that its {@link RevisionClock} has the largest
     * lead (offset) known from any group. The lost entries may have given it that lead.
     */
    void keepLead(long nowMicros) {
        long lead = groups.stream().mapToLong(GroupSalvage::lead).reduce(marks.lead(), Math::max);
        for (GroupSalvage group : groups) {
            Keyspace keyspace = group.keyspace();
            if (group.loss().isPresent() && HighWaterMarks.leadOf(keyspace) < lead) {
                // An alarm would refuse the raise of the revision, and the new cluster forgets alarms anyway.
                keyspace.alarms().forEach(alarm -> apply(keyspace, new Command.SetAlarm(alarm, false)));
                long reached = Math.min(new RevisionClock(lead, 0).at(nowMicros) - 1, RevisionClock.ABOVE_MAX);
                apply(keyspace, new Command.RaiseRevision(reached, nowMicros));
            }
        }
    }

    private static void apply(Keyspace keyspace, Command command) {
        keyspace.apply(keyspace.appliedIndex(), keyspace.appliedTerm(), Request.of(command));
    }

    /**
     * Returns the reason not to start the store automatically if authentication was enabled, but is disabled in the
     * salvaged data. Otherwise returns empty, and logs a warning if changes to users may have been lost.
     */
    Optional<String> checkAuthentication() {
        AuthState salvaged = groups.get(0).keyspace().auth();
        long latest = groups.stream().mapToLong(GroupSalvage::authVersion).reduce(marks.authVersion(), Math::max);
        if (!salvaged.isEnabled() && latest > salvaged.version() && latest % 2 == 1) {
            return Optional.of("authentication was enabled, but that is among the lost entries of group 0: the new"
                    + " cluster would be open to all");
        }
        if (latest > salvaged.version() || groups.get(0).loss().isPresent()) {
            LOG.warn(
                    "salvaged-users authentication={} changes-lost={} remedy=\"check users, roles and passwords\"",
                    salvaged.isEnabled() ? "on" : "off",
                    latest > salvaged.version() ? "some" : "unknown");
        }
        return Optional.empty();
    }
}
