package io.mandate.verify.differential.source;

import io.mandate.etcdapi.AlarmRequest;
import io.mandate.etcdapi.LeaseLeasesRequest;
import io.mandate.etcdapi.MemberListRequest;
import io.mandate.etcdapi.StatusRequest;
import io.mandate.verify.differential.step.Step;
import io.mandate.verify.differential.step.UnaryCall;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;

/**
 * The steps of one run: first all scenarios, so that even a short run has every kind of request; then random steps
 * without end, with a scenario now and then. The same seed and the same answers of the left server give the same steps.
 */
public final class RequestSource {
    /** The stream on which watchers may wait for future revisions. */
    static final int FUTURE_STREAM = 2;

    private static final int STREAMS = 3;
    private static final int STEPS_BETWEEN_SYNCS_MAX = 120;
    private static final int STEPS_BETWEEN_SCENARIOS = 500;

    private final SeededRandom random;
    private final Model model;
    private final RandomKeyValues keyValues;
    private final RandomTransactions transactions;
    private final RandomLeasesAndWatches leasesAndWatches;
    private final Deque<Function<Model, Step>> pending = new ArrayDeque<>();
    private int stepsUntilSync;
    private int stepsUntilScenario = STEPS_BETWEEN_SCENARIOS;
    private int scenarios;
    private boolean scriptIsThrough;

    public RequestSource(long seed, Model model) {
        this.random = new SeededRandom(seed);
        this.model = model;
        this.keyValues = new RandomKeyValues(random, model);
        this.transactions = new RandomTransactions(random, model, keyValues);
        this.leasesAndWatches = new RandomLeasesAndWatches(random, model, keyValues);
        for (Function<String, Scenario> scenario : Scenarios.ALL) {
            addScenario(scenario);
        }
        for (int stream = 0; stream < STREAMS; stream++) {
            add(List.of(new Step.WatchOpen(stream)));
        }
    }

    /** Whether the initial scenarios are still in progress. */
    public boolean isInScript() {
        return !scriptIsThrough;
    }

    public Step next() {
        scriptIsThrough |= pending.isEmpty();
        while (pending.isEmpty()) {
            addRandomSteps();
        }
        return pending.remove().apply(model);
    }

    private void addRandomSteps() {
        if (stepsUntilSync-- <= 0) {
            stepsUntilSync = random.below(STEPS_BETWEEN_SYNCS_MAX);
            add(List.of(new Step.WatchSync()));
        }
        if (stepsUntilScenario-- <= 0) {
            stepsUntilScenario = STEPS_BETWEEN_SCENARIOS;
            addScenario(random.pick(Scenarios.REPEATABLE));
            return;
        }
        add(randomSteps(random.below(1000)));
    }

    private List<Step> randomSteps(int choice) {
        if (choice < 270) {
            return List.of(new Step.Call(UnaryCall.PUT, keyValues.put()));
        } else if (choice < 540) {
            return List.of(new Step.Call(UnaryCall.RANGE, keyValues.range()));
        } else if (choice < 610) {
            return List.of(new Step.Call(UnaryCall.DELETE_RANGE, keyValues.deleteRange()));
        } else if (choice < 810) {
            return List.of(new Step.Call(UnaryCall.TXN, transactions.transaction()));
        } else if (choice < 820) {
            // A compaction can remove events that watchers have yet to receive: deliver them first.
            return List.of(new Step.WatchSync(), new Step.Call(UnaryCall.COMPACT, keyValues.compaction()));
        } else if (choice < 860) {
            return leasesAndWatches.grant();
        } else if (choice < 880) {
            return leasesAndWatches.revoke();
        } else if (choice < 910) {
            return List.of(leasesAndWatches.timeToLive());
        } else if (choice < 920) {
            return List.of(new Step.Call(UnaryCall.LEASE_LEASES, LeaseLeasesRequest.getDefaultInstance()));
        } else if (choice < 950) {
            return List.of(leasesAndWatches.keepAlive());
        } else if (choice < 990) {
            return leasesAndWatches.watch();
        } else if (choice < 993) {
            return reopenStream();
        }
        return List.of(clusterCall());
    }

    private List<Step> reopenStream() {
        int stream = random.below(STREAMS);
        return List.of(new Step.WatchSync(), new Step.WatchClose(stream), new Step.WatchOpen(stream));
    }

    private Step clusterCall() {
        return switch (random.below(3)) {
            case 0 ->
                new Step.Call(
                        UnaryCall.MEMBER_LIST,
                        MemberListRequest.newBuilder()
                                .setLinearizable(random.chance(50))
                                .build());
            case 1 -> new Step.Call(UnaryCall.STATUS, StatusRequest.getDefaultInstance());
            default -> new Step.Call(UnaryCall.ALARM, AlarmRequest.getDefaultInstance());
        };
    }

    private void add(List<Step> steps) {
        steps.forEach(step -> pending.add(knowing -> step));
    }

    /** Each gets a new name, so a scenario that is repeated does not meet its own keys. */
    private void addScenario(Function<String, Scenario> scenario) {
        scenarios++;
        pending.addAll(scenario.apply("s" + scenarios).steps());
    }
}
