package io.mandate.election.partition;

import io.mandate.election.Election;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.internal.elections.loop.MachineDriver;
import io.mandate.election.internal.elections.loop.Mailbox;
import io.mandate.election.internal.elections.loop.Participant;
import io.mandate.election.internal.elections.loop.RuntimeDriver;
import io.mandate.election.internal.elections.runtime.RuntimeAccess;
import io.mandate.election.internal.partitions.membership.Membership;
import io.mandate.election.internal.partitions.membership.MembershipEffect;
import io.mandate.election.internal.partitions.membership.MembershipEvent;
import io.mandate.election.internal.shared.SharedFuture;
import io.mandate.election.internal.threads.WorkThreads;
import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Watch;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The membership of this process in a workload; {@link PartitionedWorkload#join} returns one. The member owns
 * partitions and runs their work until it is closed. Closing the membership hands its partitions over to the other
 * members. This class is thread-safe.
 *
 * @apiNote For applications.
 */
public final class PartitionMembership implements AutoCloseable {
    // How it works: the state machine Membership decides, and this class executes its effects on the event loop.
    // MemberRegistration registers the member's name, PartitionElections runs the elections and the work. All state is
    // confined to the loop.

    private static final Logger LOG = LoggerFactory.getLogger(PartitionMembership.class);

    private final LeaseStore store;
    private final PartitionMembershipOptions options;
    private final WorkloadKeys keys;
    private final WorkloadReader reader;
    private final Participant participant;
    private final Scheduler loop;
    private final MemberErrors errors;
    private final MemberRegistration registration;
    private final PartitionElections elections;
    private final MachineDriver<MembershipEvent, MembershipEffect> driver;
    private final List<Watch> watches = new ArrayList<>();
    private final CompletableFuture<Void> joined = new CompletableFuture<>();
    private final SharedFuture<Void> joinedShown = new SharedFuture<>(joined);
    private final WorkThreads threads;
    private final Executor callbacks;
    private final CompletableFuture<Void> closed;
    private boolean leaving;

    private PartitionMembership(LeaseStore store, PartitionMembershipOptions options, PartitionCampaigns campaigns) {
        this.store = store;
        this.options = options;
        this.keys = options.keys();
        this.threads = new WorkThreads("workload " + keys.workload());
        this.callbacks = options.executor();
        this.closed = threads.afterWork();
        this.reader = new WorkloadReader(store, keys);
        this.errors = new MemberErrors(keys.workload(), options.member());
        // The elections share the member's lease and threads, but the member closes them itself, in the right order.
        RuntimeDriver ofElections = options.runtime().forElectionsOfParticipant(keys.workload());
        ElectionRuntime runtime = RuntimeAccess.of(ofElections);
        String name = keys.memberElection(options.member());
        Election nameElection =
                options.election(store, runtime, name).historyLength(0).join();
        this.loop = options.runtime().openLoop("mandate-partitions-" + keys.workload());
        RandomGenerator random = new SplittableRandom(options.runtime().seed());
        this.registration = new MemberRegistration(
                store, loop, random, name, nameElection, options.record(), errors, new Registered());
        this.elections = new PartitionElections(
                options,
                campaigns,
                threads,
                callbacks,
                loop,
                election -> options.election(store, runtime, election),
                (partition, early) -> on(new MembershipEvent.PartitionReleased(partition, early)),
                registration::setNotBegun);
        Membership membership = new Membership(options.decisions(store), random);
        this.driver =
                new MachineDriver<>(loop, new Mailbox(), membership::on, new MembershipEvent.Tick(), this::perform);
        this.participant = new Participant(
                "workload " + keys.workload(),
                true,
                this::closeAsync,
                threads::requireOtherThread,
                ofElections::interruptWork);
    }

    static PartitionMembership join(
            LeaseStore store, PartitionMembershipOptions options, PartitionCampaigns campaigns) {
        options.runtime().requireOpen(store);
        PartitionMembership membership = new PartitionMembership(store, options, campaigns);
        membership.loop.execute(membership::begin);
        options.runtime().add(membership.participant);
        return membership;
    }

    private void begin() {
        for (String prefix : List.of(keys.members(), keys.assignment())) {
            watches.add(store.watch(prefix, () -> loop.execute(() -> on(new MembershipEvent.WorkloadChanged()))));
        }
        registration.begin();
    }

    private void on(MembershipEvent event) {
        driver.on(event);
    }

    private final class Registered implements MemberRegistration.Listener {
        @Override
        public void registered() {
            LOG.info(
                    "member-joined workload={} member={}",
                    LogText.word(keys.workload()),
                    LogText.word(options.member()));
            on(new MembershipEvent.Registered());
        }

        @Override
        public void unregistered() {
            LOG.warn(
                    "member-lost workload={} member={}", LogText.word(keys.workload()), LogText.word(options.member()));
            on(new MembershipEvent.Unregistered());
        }
    }

    private void perform(MembershipEffect effect) {
        switch (effect) {
            case MembershipEffect.ReadWorkload(long attempt) ->
                handle(reader.read(), workload -> workloadRead(attempt, workload));
            case MembershipEffect.WritePlan write -> writePlan(write);
            case MembershipEffect.Campaign(List<Integer> partitions) -> partitions.forEach(elections::campaign);
            case MembershipEffect.Resign(List<Integer> partitions) -> partitions.forEach(elections::resign);
            case MembershipEffect.StandBy(List<Integer> partitions) -> elections.standBy(partitions);
            case MembershipEffect.AnnounceLeaving _ -> registration.setDraining(true);
            case MembershipEffect.Deregister _ -> deregister();
            case MembershipEffect.WakeAt(Moment when) -> driver.wakeAt(when);
        }
    }

    private void deregister() {
        driver.stop();
        watches.forEach(Watch::close);
        registration.close().whenComplete((_, _) -> end());
    }

    private void workloadRead(long attempt, WorkloadReader.@Nullable Result workload) {
        if (workload == null) {
            on(new MembershipEvent.RequestFailed(attempt));
            return;
        }
        errors.solved("workload-unreadable");
        if (workload.plan().isPresent() && workload.plan().get().partitions() != options.partitions()) {
            refuse(workload.plan().get().partitions());
        } else {
            on(new MembershipEvent.WorkloadRead(attempt, workload.view(options.partitions())));
            if (registration.isRegistered() && !joined.isDone()) {
                joined.completeAsync(() -> null, callbacks);
            }
        }
    }

    private void refuse(int partitions) {
        String why = "workload " + keys.workload() + " has " + partitions + " partitions, not " + options.partitions()
                + ": give every member the same number; for another number, use another workload name";
        LOG.error(
                "member-refused workload={} member={} cause=\"{}\"",
                LogText.word(keys.workload()),
                LogText.word(options.member()),
                LogText.escaped(why));
        callbacks.execute(() -> joined.completeExceptionally(new IllegalStateException(why)));
        closeAsync();
    }

    private void writePlan(MembershipEffect.WritePlan effect) {
        String text;
        try {
            text = effect.plan().text();
        } catch (IllegalStateException tooLong) {
            // Report nothing to the state machine. It keeps its partitions, and reads the workload again after its
            // timeout.
            errors.log("plan-too-long", tooLong);
            return;
        }
        handle(store.compareAndSet(keys.plan(), effect.expectedVersion(), text, 0), result -> {
            if (result == null) {
                on(new MembershipEvent.RequestFailed(effect.attempt()));
                return;
            }
            errors.solved("plan-too-long");
            if (result instanceof CasResult.Written) {
                LOG.info(
                        "plan-written workload={} by={}",
                        LogText.word(keys.workload()),
                        LogText.word(options.member()));
            }
            on(new MembershipEvent.PlanAnswered(effect.attempt()));
        });
    }

    /** Passes an answer to the handler on the loop. The handler gets null if the request has failed. */
    private <A> void handle(CompletionStage<A> answer, Consumer<@Nullable A> handler) {
        answer.whenComplete((value, failure) -> loop.execute(() -> {
            if (failure != null) {
                errors.logUnlessStoreFailed("workload-unreadable", failure);
            }
            handler.accept(failure == null ? value : null);
        }));
    }

    /** Finishes closing the membership. Runs on any thread, since the loop may have ended with the last election. */
    private void end() {
        LOG.info("member-left workload={} member={}", LogText.word(keys.workload()), LogText.word(options.member()));
        options.runtime().endLoop(loop);
        callbacks.execute(() -> {
            joined.completeExceptionally(new CancellationException("the member left before it had joined"));
            options.runtime().remove(participant);
            closed.complete(null);
        });
    }

    /** Returns the name of the workload. */
    public String workload() {
        return keys.workload();
    }

    /** Returns the name of this member. */
    public String member() {
        return options.member();
    }

    /**
     * Returns a future that completes when this process is registered under its member name and has read the plan. The
     * future fails with an {@link IllegalStateException} if the workload has a different number of partitions, and with
     * a {@link CancellationException} if the membership is closed first.
     */
    public CompletableFuture<Void> joined() {
        return joinedShown.view();
    }

    /**
     * Returns the partitions whose work runs on this member, as a map from partition number to fencing token. Use the
     * result only for monitoring, because a partition may have another owner by the time this method returns.
     */
    public SortedMap<Integer, Long> owned() {
        return elections.owned();
    }

    /**
     * Puts this member into maintenance mode, and returns at once. The member hands over each partition when its work
     * has finished, and takes no new partitions, but stays in the workload. {@link #undrain} ends the mode.
     */
    public void drain() {
        setDraining(true);
    }

    /** Lets this member take partitions again after {@link #drain}. */
    public void undrain() {
        setDraining(false);
    }

    private void setDraining(boolean draining) {
        loop.execute(() -> {
            if (!leaving) {
                registration.setDraining(draining);
            }
        });
    }

    /**
     * Starts to {@linkplain #close close} this membership, and returns a future that completes when it is closed. The
     * work of a partition may call this method, but must not wait for the future.
     */
    public CompletableFuture<Void> closeAsync() {
        loop.execute(() -> {
            if (!leaving) {
                leaving = true;
                on(new MembershipEvent.LeaveRequested());
            }
        });
        return closed.copy();
    }

    /**
     * Hands over all partitions, leaves the workload, and waits until the work has returned. Further calls have no
     * effect.
     *
     * @throws IllegalStateException if called by the work of a partition, which would wait for itself; the membership
     *     stays open in that case
     */
    @Override
    public void close() {
        threads.requireOtherThread("close()");
        closeAsync().join();
    }
}
