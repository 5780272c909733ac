package io.mandate.cli.election;

import io.mandate.cli.exit.SettingException;
import io.mandate.election.partition.MemberState;
import io.mandate.election.partition.PartitionAdmin;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.election.partition.WorkloadState;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.Watch;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** A partitioned workload that a command shows or changes. */
final class Workload {
    /** The longest wait for an event between two polls, in case the watch has stalled. */
    private static final long POLL_MILLIS = 1_000;

    /**
     * The shortest pause between two polls. A change of many partitions sends many events, and each poll costs one
     * request per some dozens of partitions.
     */
    private static final long PAUSE_MILLIS = 100;

    private final OpenStore open;
    private final String name;
    private final PartitionAdmin control;

    Workload(OpenStore open, String name) {
        this.open = open;
        this.name = name;
        try {
            this.control = PartitionedWorkload.admin(open.store(), name);
        } catch (IllegalArgumentException refused) {
            throw new SettingException(String.valueOf(refused.getMessage()));
        }
    }

    PartitionAdmin control() {
        return control;
    }

    /**
     * Reads the state of the workload.
     *
     * @param since whether to also read when the term of each partition began
     * @throws UnknownException if there is no such workload
     */
    WorkloadState state(boolean since) throws Exception {
        WorkloadState state = done(since ? control.detailedState() : control.state());
        if (state.members().isEmpty() && state.partitions().isEmpty()) {
            throw new UnknownException("there is no workload " + name + " in "
                    + open.store().guarantees().store() + ": its first member creates it");
        }
        return state;
    }

    /** Refuses a member that is not registered, and names those that are. */
    static void requireMember(WorkloadState state, String member) throws UnknownException {
        if (state.members().stream().noneMatch(known -> known.name().equals(member))) {
            String members = state.members().stream().map(MemberState::name).collect(Collectors.joining(", "));
            throw new UnknownException("workload " + state.workload() + " has no member " + member + ": it has "
                    + (members.isEmpty() ? "none now" : members));
        }
    }

    /** Called when something may have changed, and at least once per second. */
    @FunctionalInterface
    interface Poll {
        /** Returns whether to continue. */
        boolean poll() throws Exception;
    }

    /** Calls {@code poll} whenever the workload may have changed, until it returns false. */
    void follow(Poll poll) throws Exception {
        Semaphore changes = new Semaphore(0);
        Watch watch = open.store().watch(name + "/", changes::release);
        try {
            while (poll.poll()) {
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
                changes.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS);
                changes.drainPermits();
            }
        } finally {
            watch.close();
        }
    }

    /** Waits for an answer; each request to the store has its own timeout. */
    static <T> T done(CompletableFuture<T> answer) throws Exception {
        try {
            return answer.get();
        } catch (ExecutionException failed) {
            throw switch (failed.getCause()) {
                case StoreException refused -> refused;
                case IllegalArgumentException wrong -> new SettingException(String.valueOf(wrong.getMessage()));
                case null, default -> failed;
            };
        }
    }

    /** The workload, partition or member does not exist. */
    static final class UnknownException extends Exception {
        private static final long serialVersionUID = 1;

        UnknownException(String message) {
            super(message);
        }
    }
}
