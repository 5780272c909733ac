package io.mandate.verify.simulation.partition;

import io.mandate.election.internal.partitions.plan.Members;
import io.mandate.election.internal.partitions.plan.Plan;
import io.mandate.election.internal.partitions.plan.PlanMember;
import io.mandate.election.internal.partitions.plan.Planner;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.election.partition.WorkloadState;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.SimulatedStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the store after each event and checks each new plan for P2: it follows from the plan that it replaced, and from
 * members and settings that existed after that plan was written. Members read the two one after the other, so they may
 * be from different moments. Of P4, it checks that each registration has a lease.
 */
final class PlanChecker {
    /** The input of a plan: the members, and whether rebalancing is paused. */
    record PlanInput(Members members, boolean paused) {
        boolean makes(Plan before, Plan after) {
            return (paused ? Planner.repaired(before, members) : Planner.next(before, members)).equals(after);
        }
    }

    /** The last input that was parsed: it seldom changes and is needed after every event. */
    private record Parsed(List<Entry> members, List<Entry> settings, PlanInput input) {}

    private final SimulatedStore store;
    private final LeaseStore guaranteed;
    private final int[] changes;
    private Plan plan;
    private long planVersion;
    private long revision = -1;
    /** All registrations and settings since the present plan was written; the last are the present ones. */
    private final List<List<Entry>> members = new ArrayList<>();

    private final List<List<Entry>> settings = new ArrayList<>();
    private @Nullable Parsed parsed;
    private int plans;
    private int moves;

    PlanChecker(SimulatedStore store, LeaseStore guaranteed, int partitions) {
        this.store = store;
        this.guaranteed = guaranteed;
        this.plan = Plan.empty(partitions);
        this.changes = new int[partitions];
    }

    Plan plan() {
        return plan;
    }

    long planVersion() {
        return planVersion;
    }

    int plans() {
        return plans;
    }

    /** How often a plan took a partition from its owner. */
    int moves() {
        return moves;
    }

    /** How often each partition's owner changed since the last call. */
    int[] takeChanges() {
        int[] taken = changes.clone();
        Arrays.fill(changes, 0);
        return taken;
    }

    /** Checks what was written since the last call, and returns the violation, if any. */
    Optional<String> check() {
        if (store.revision() == revision) {
            return Optional.empty();
        }
        revision = store.revision();
        remember(members, store.entries(PartitionSimulation.MEMBERS));
        remember(settings, store.entries(PartitionSimulation.SETTINGS));
        Optional<Entry> unleased = members.getLast().stream()
                .filter(member -> member.leaseId() == 0)
                .findFirst();
        if (unleased.isPresent()) {
            return Optional.of("P4: a registration has no lease, and would stay if its member died: " + unleased.get());
        }
        Optional<Entry> written =
                store.entries(PartitionSimulation.PLAN).stream().findFirst();
        if (written.isEmpty() || written.get().version() == planVersion) {
            return Optional.empty();
        }
        Plan before = plan;
        plan = Plan.parse(written.get().value());
        planVersion = written.get().version();
        plans++;
        count(before);
        boolean follows = follows(before);
        members.subList(0, members.size() - 1).clear();
        settings.subList(0, settings.size() - 1).clear();
        return follows
                ? Optional.empty()
                : Optional.of("P2: the plan of version " + planVersion
                        + " does not follow from the one before and from members read after it");
    }

    private static void remember(List<List<Entry>> all, List<Entry> now) {
        if (all.isEmpty() || !all.getLast().equals(now)) {
            all.add(now);
        }
    }

    private void count(Plan before) {
        for (int partition = 0; partition < changes.length; partition++) {
            Optional<String> owner = before.owner(partition);
            if (owner.isPresent() && !owner.equals(plan.owner(partition))) {
                moves++;
                changes[partition]++;
            } else if (owner.isEmpty() && plan.owner(partition).isPresent() && plans > 1) {
                changes[partition]++;
            }
        }
    }

    private boolean follows(Plan before) {
        for (int m = members.size() - 1; m >= 0; m--) {
            for (int s = settings.size() - 1; s >= 0; s--) {
                if (input(members.get(m), settings.get(s)).makes(before, plan)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** The present members and settings. */
    PlanInput now() {
        List<Entry> membersNow = store.entries(PartitionSimulation.MEMBERS);
        List<Entry> settingsNow = store.entries(PartitionSimulation.SETTINGS);
        Parsed known = parsed;
        if (known == null || !known.members.equals(membersNow) || !known.settings.equals(settingsNow)) {
            known = new Parsed(membersNow, settingsNow, input(membersNow, settingsNow));
            parsed = known;
        }
        return known.input;
    }

    private PlanInput input(List<Entry> membersThen, List<Entry> settingsThen) {
        List<Entry> entries = new ArrayList<>(membersThen);
        entries.addAll(settingsThen);
        // Pins are reported with the partitions of a plan: any plan with the same number serves.
        entries.add(
                new Entry(PartitionSimulation.PLAN, Plan.empty(changes.length).text(), 1, 1, 0));
        WorkloadState state = PartitionedWorkload.admin(
                        new SnapshotStore(guaranteed, entries), PartitionSimulation.WORKLOAD)
                .state()
                .join();
        SortedMap<Integer, String> pins = new TreeMap<>();
        state.partitions()
                .forEach(partition -> partition.pinned().ifPresent(name -> pins.put(partition.partition(), name)));
        List<PlanMember> planned = state.members().stream()
                .map(member -> new PlanMember(
                        member.name(), member.weight(), member.capacity(), member.zone(), member.draining()))
                .toList();
        return new PlanInput(new Members(planned, pins), state.paused());
    }
}
