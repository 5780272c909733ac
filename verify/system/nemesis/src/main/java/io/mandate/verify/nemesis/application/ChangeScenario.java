package io.mandate.verify.nemesis.application;

import io.mandate.verify.nemesis.rig.Journal;
import io.mandate.verify.nemesis.rig.Outage;
import io.mandate.verify.nemesis.worker.Ledgers;
import io.mandate.verify.nemesis.worker.Place;
import io.mandate.verify.process.Pause;
import io.mandate.verify.result.Result;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Makes one {@link Change} while the application runs, and then the deployment that the manual asks for. */
final class ChangeScenario implements Closeable {
    private static final String ELECTION = "shop";

    /** How long a mistake lasts: refused leaders have time to count up, and to take the fence from each other. */
    private static final Duration UNNOTICED = Duration.ofSeconds(4);

    /** The age of a backup when it is put back. */
    private static final Duration BACKUP_AGE = Duration.ofSeconds(3);

    private final ChangePlan plan;
    private final Build build;
    private final ChangedStores stores;
    private final Place before;
    private final Fleet fleet;

    ChangeScenario(ChangePlan plan, Build build, Path scratch, Path directory, Journal journal) throws Exception {
        this.plan = plan;
        this.build = build;
        this.stores = new ChangedStores(plan, scratch);
        this.before = new Place(stores.first(), ELECTION);
        try {
            Build first = plan.change() == Change.BUILD_UPGRADED && build == Build.PRESENT ? Build.RELEASED : build;
            this.fleet = new Fleet(stores.stage(), new Deployment(first, before), directory, journal);
        } catch (IOException | RuntimeException failed) {
            stores.close();
            throw failed;
        }
    }

    void run(Result result) throws Exception {
        fleet.runAndJudge(result, outages -> outages.add(change(result)), judge -> judge.judgeRows(plan));
    }

    private Outage change(Result result) throws Exception {
        long fromNanos = System.nanoTime();
        Place otherStore = new Place(stores.other(), ELECTION);
        Place otherTable = new Place(Place.TABLE + "mandate_2", ELECTION);
        Place otherName = new Place(before.store(), "store");
        switch (plan.change()) {
            case STORE_MOVED -> rollOut(movedTo(otherStore));
            case TABLE_MOVED -> rollOut(movedTo(otherTable));
            case NAME_MOVED -> rollOut(movedTo(otherName));
            case STORE_CHANGED_WITHOUT_MOVE -> forgetTheMove(otherStore);
            case TABLE_CHANGED_WITHOUT_MOVE -> forgetTheMove(otherTable);
            case NAME_CHANGED_WITHOUT_MOVE -> forgetTheMove(otherName);
            case STORE_EMPTIED -> damage(stores::empty);
            case STORE_PUT_BACK -> {
                stores.backUp();
                Pause.of(BACKUP_AGE);
                damage(stores::putBack);
            }
            case BUILD_UPGRADED -> rollOut(plan.upgradeMoves() ? movedTo(otherStore) : new Deployment(build, before));
            case SYNCHRONOUS_FAILOVER -> {
                // The job rests then, so its first write that the standby lacks is the claim of a slot.
                fleet.awaitSlot(Instant::now);
                whileFrozen(stores::failOver);
            }
        }
        fleet.requireProgress("after " + plan.change());
        Instant end = Instant.now();
        if (!fleet.awaitSlot(() -> end)) {
            result.gap("the job has not caught up, so its last slots are not judged");
        }
        Outage outage = Outage.of(List.of(plan.change()), fromNanos);
        if (plan.change().isOrderly()) {
            fleet.requireProgressThroughout(outage);
        }
        return outage;
    }

    private Deployment movedTo(Place place) {
        return new Deployment(build, place).movedFrom(before);
    }

    /** The leader is the last, so that it works beside the new instances for as long as it can. */
    private List<Instance> followersFirst() {
        Instance leader = fleet.lastWriterOf(Ledgers.TABLE);
        return Stream.concat(fleet.instances.stream().filter(other -> other != leader), Stream.of(leader))
                .toList();
    }

    private void rollOut(Deployment deployment) throws Exception {
        List<Instance> order = followersFirst();
        whileFrozen(() -> fleet.deploy(order.get(0), deployment));
        order.stream().skip(1).forEach(instance -> fleet.deploy(instance, deployment));
    }

    /** The instance with the mistake still runs when the next deployment makes the move. */
    private void forgetTheMove(Place place) throws Exception {
        fleet.deploy(followersFirst().get(1), new Deployment(build, place));
        Pause.of(UNNOTICED);
        rollOut(movedTo(place));
    }

    /** One instance makes the move, and the others run on, as after an operator's command. */
    private void damage(Step damage) throws Exception {
        Instance follower = followersFirst().get(0);
        whileFrozen(() -> {
            damage.take();
            fleet.journal.note(plan.change().toString());
            Pause.of(UNNOTICED);
            fleet.deploy(follower, movedTo(before));
        });
    }

    private interface Step {
        void take() throws Exception;
    }

    /** Takes the step, with the leader frozen if the plan says so. The work must go on before the leader wakes. */
    private void whileFrozen(Step step) throws Exception {
        if (!plan.frozen()) {
            step.take();
            fleet.requireProgress("during " + plan.change());
            return;
        }
        Instance leader = fleet.lastWriterOf(Ledgers.TABLE);
        fleet.journal.note(Fault.PAUSE_IN_TRANSACTION + " begins, and " + leader + " leads");
        Fault.Injected pause = Fault.PAUSE_IN_TRANSACTION.inject(fleet, leader, new SplittableRandom(0));
        step.take();
        fleet.requireProgress("during " + plan.change() + " and " + Fault.PAUSE_IN_TRANSACTION);
        fleet.journal.healed(Fault.PAUSE_IN_TRANSACTION, pause.heal());
    }

    @Override
    public void close() throws IOException {
        try (stores) {
            fleet.close();
        }
    }
}
