package io.mandate.verify.simulation.raft;

import io.mandate.raft.Admission;
import io.mandate.raft.Command;
import io.mandate.raft.Configuration;
import io.mandate.raft.Entry;
import io.mandate.raft.Message;
import io.mandate.raft.Position;
import io.mandate.raft.RaftCore;
import io.mandate.raft.RaftOptions;
import io.mandate.raft.Ready;
import io.mandate.raft.Ready.LogRead;
import io.mandate.raft.Snapshot;
import io.mandate.verify.simulation.timeline.Timeline;
import io.mandate.verify.simulation.timeline.Violation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A member of the group: the real core, with a simulated disk, and a state machine that hashes what it applies. */
final class SimulatedMember {
    /** A command of a client. */
    record Change(long value) implements Command {
        @Override
        public int bytes() {
            return 100;
        }

        @Override
        public String toString() {
            return "change " + value;
        }
    }

    private record Read(long ticket, long sinceNanos, long floorIndex) {}

    private record ServableRead(Read read, long index) {}

    /** What differs between members and between seeds. */
    record Conduct(long iterationNanosMax, long fsyncNanosMax, long entriesPerSnapshot, long trailingEntries) {}

    private final long id;
    private final RaftOptions options;
    private final Timeline timeline;
    private final Network network;
    private final RaftChecker checker;
    private final RandomGenerator random;
    private final MemberDisk disk;
    private Conduct conduct;
    private @Nullable RaftCore core;

    /** Counts restarts: what was scheduled in an earlier life is void. */
    private int life;

    private long backgroundNanosMax = 1_000_000;
    private long pausedUntilNanos;
    private boolean iterationScheduled;
    private final List<Consumer<RaftCore>> inbox = new ArrayList<>();
    private StateMachine state = new StateMachine();
    private final Set<Change> ownChanges = new HashSet<>();
    private final Deque<Read> reads = new ArrayDeque<>();
    private final List<ServableRead> servableReads = new ArrayList<>();
    private final Map<Snapshot, StateMachine> receivedSnapshots = new HashMap<>();
    private final List<Ready> waitingWrites = new ArrayList<>();
    private boolean fsyncing;
    private long ledTerm;

    /** Those that have been voters all through that term. */
    private final Set<Long> constantVoters = new HashSet<>();

    private Consumer<RaftCore> elected = leader -> {};

    /** It outlives every crash and damage, so it can be far ahead of the log. */
    private Position acknowledgedByAll = Position.ZERO;

    private boolean hasTailMarker;
    private boolean wasDamaged;

    /**
     * Whether a lost tail has brought back an entry that a leader had replaced with entries of an earlier term. That
     * entry settles their possible loss, so a later rollback check of them rightly begins a recovery.
     */
    private boolean regainedReplacedEntry;

    /** What proves that its disk has been rolled back to an image, the last time that it did. */
    private Message.@Nullable RollbackCheck proof;

    /** The terms that the members had on their disks then, but for those that have been rolled back since. */
    private final Map<Long, Long> termsWhenRolledBack = new HashMap<>();

    SimulatedMember(
            long id,
            Configuration initial,
            RaftOptions options,
            Timeline timeline,
            Network network,
            RaftChecker checker,
            RandomGenerator random,
            Conduct conduct) {
        this.id = id;
        this.options = options;
        this.timeline = timeline;
        this.network = network;
        this.checker = checker;
        this.random = random;
        this.conduct = conduct;
        this.disk = new MemberDisk(initial);
    }

    long id() {
        return id;
    }

    MemberDisk disk() {
        return disk;
    }

    long appliedIndex() {
        return state.index();
    }

    boolean isRunning() {
        return core != null;
    }

    void conduct(Conduct next) {
        conduct = next;
    }

    /** Runs an action whenever this member has won an election, before it sends anything as the leader. */
    void whenElected(Consumer<RaftCore> action) {
        elected = action;
    }

    /** From now on, reads of the log and transfers of snapshots take up to this long. */
    void backgroundTakes(long nanosMax) {
        backgroundNanosMax = nanosMax;
    }

    /** From now on a crash may leave a tail marker of the writes that it loses. */
    void useTailMarker() {
        hasTailMarker = true;
    }

    /** Its disk loses all writes since an image, but not the tail marker of the last one. It must be down. */
    void loseTail(MemberDisk.Content image) {
        timeline.tell(() -> "member " + id + " loses the tail of its log");
        wasDamaged = true;
        regainedReplacedEntry |= image.last().term() > disk.image().last().term();
        disk.loseTail(image);
    }

    /** Its disk is rolled back to an image. It must be down, and gets the proof whenever it starts. */
    void rollBack(MemberDisk.Content image, Message.RollbackCheck rollbackCheck) {
        timeline.tell(() -> "member " + id + " goes back to an older image");
        for (SimulatedMember other : network.members()) {
            termsWhenRolledBack.put(other.id, other.disk.hardState().term());
            other.termsWhenRolledBack.remove(id);
        }
        wasDamaged = true;
        proof = rollbackCheck;
        disk.rollBack(image);
    }

    /** Whether it runs, and has made up for all that its disk may have lost. */
    boolean isWhole() {
        RaftCore running = core;
        Message.RollbackCheck rollbackCheck = proof;
        return running != null
                && !running.hardState().isPossiblyTruncated()
                && !disk.hardState().isRecovering()
                && (rollbackCheck == null || !disk.contradicts(rollbackCheck));
    }

    boolean leads() {
        RaftCore running = core;
        return running != null && running.leader() == id;
    }

    /** The members in the latest configuration that it has; none if it is down. */
    List<Long> knownMembers() {
        RaftCore running = core;
        return running == null ? List.of() : running.configuration().members();
    }

    void start() {
        timeline.tell(() -> "member " + id + " starts with " + disk.hardState());
        state = disk.state();
        core = new RaftCore(options, id, disk.hardState(), disk.start(), disk.entries(), random, timeline.nowNanos());
        core.recallAcknowledgedByAll(acknowledgedByAll);
        Message.RollbackCheck rollbackCheck = proof;
        if (rollbackCheck != null) {
            core.receive(rollbackCheck);
        }
        wakeUp();
    }

    void crash() {
        timeline.tell(() -> "member " + id + " crashes");
        timeline.count("crashes");
        life++;
        core = null;
        iterationScheduled = false;
        inbox.clear();
        ownChanges.clear();
        reads.clear();
        servableReads.clear();
        receivedSnapshots.clear();
        waitingWrites.clear();
        fsyncing = false;
        disk.crash(random, hasTailMarker && random.nextBoolean());
    }

    void pause(long nanos) {
        pausedUntilNanos = timeline.nowNanos() + nanos;
    }

    /** Something happens: the member handles it in its next iteration, with all that happens until then. */
    void post(Consumer<RaftCore> event) {
        if (core != null) {
            inbox.add(event);
            wakeUp();
        }
    }

    private void wakeUp() {
        if (!iterationScheduled) {
            iterationScheduled = true;
            schedule(random.nextLong(conduct.iterationNanosMax()), this::iterate);
        }
    }

    private void schedule(long nanos, Runnable action) {
        int scheduledIn = life;
        timeline.in(Math.max(nanos, pausedUntilNanos - timeline.nowNanos()), () -> {
            if (life == scheduledIn) {
                action.run();
            }
        });
    }

    void receive(Message message) {
        post(running -> {
            if (message instanceof Message.AppendRequest request) {
                checker.requested(request.from(), request.term());
            }
            boolean wasRecovering = running.hardState().isRecovering();
            running.receive(message);
            if (wasRecovering && !running.hardState().isRecovering()) {
                requireNoForgottenVote(network.member(message.from()), message.term());
            }
            if (proof == null && !regainedReplacedEntry && running.hardState().isRecovering()) {
                throw new Violation("No False Alarm", "member " + id + " holds that it has gone back: " + message);
            }
        });
    }

    /** A leader has ended the recovery: none of its voters may count a vote that this member gave in a later term. */
    private void requireNoForgottenVote(SimulatedMember leader, long term) {
        termsWhenRolledBack.forEach((member, later) -> {
            if (later > term && leader.hasAlwaysHadVoter(member, term)) {
                throw new Violation(
                        "Forgotten Vote",
                        "member " + id + " counts in term " + term + ", though member " + member + " had term "
                                + later);
            }
        });
    }

    /** Whether this member has led a term, and another has been a voter all through it. */
    private boolean hasAlwaysHadVoter(long member, long term) {
        return term == ledTerm && constantVoters.contains(member);
    }

    void receiveSnapshot(Message.SnapshotReceived received, StateMachine content) {
        post(running -> {
            receivedSnapshots.put(received.snapshot(), content);
            running.receive(received);
        });
    }

    void propose(Change change) {
        post(running -> {
            if (running.propose(change) == Admission.ACCEPTED) {
                ownChanges.add(change);
            }
        });
    }

    void read() {
        post(running -> reads.add(new Read(running.requestRead(), timeline.nowNanos(), checker.acknowledgedIndex())));
    }

    private void iterate() {
        if (pausedUntilNanos > timeline.nowNanos()) {
            schedule(0, this::iterate);
            return;
        }
        iterationScheduled = false;
        RaftCore running = core;
        if (running == null) {
            return;
        }
        running.advanceTo(timeline.nowNanos());
        List<Consumer<RaftCore>> events = List.copyOf(inbox);
        inbox.clear();
        events.forEach(event -> event.accept(running));
        if (running.leader() == id && running.term() != ledTerm) {
            elected.accept(running);
        }
        for (var ready = running.ready(); ready.isPresent(); ready = running.ready()) {
            handle(running, ready.get());
        }
        RaftCore.Status status = running.status();
        if (status.leader() == id && status.term() != ledTerm) {
            ledTerm = status.term();
            timeline.tell(() -> "member " + id + " leads: " + status);
            checker.elected(disk, id, ledTerm);
            constantVoters.clear();
            constantVoters.addAll(status.configuration().voters());
        } else if (status.leader() == id) {
            constantVoters.retainAll(status.configuration().voters());
        }
        if (state.index() - disk.start().last().index() > conduct.entriesPerSnapshot()) {
            takeSnapshot(running);
        }
        schedule(running.dueNanos() - timeline.nowNanos(), () -> {
            if (running.dueNanos() <= timeline.nowNanos()) {
                wakeUp();
            }
        });
    }

    private void handle(RaftCore running, Ready ready) {
        ready.messages().forEach(message -> send(running, message));
        ready.restored().ifPresent(snapshot -> state = receivedSnapshots.getOrDefault(snapshot, state));
        if (ready.needsDisk()) {
            write(running, ready);
        }
        while (state.index() < ready.committedIndex()) {
            long next = state.index() + 1;
            List<Entry> inMemory = running.committed(next);
            apply(inMemory.isEmpty() ? List.of(committedOnDisk(next)) : inMemory, running.term());
        }
        ready.reads().ifPresent(this::serve);
        servableReads.removeIf(this::isServed);
        ready.logReads().forEach(this::readLog);
        ready.snapshotRequests().forEach(this::sendSnapshot);
    }

    private void send(RaftCore running, Message message) {
        SimulatedMember receiver = network.member(message.to());
        if (message instanceof Message.TimeoutNow && running.leader() == id && !receiver.wasDamaged) {
            checker.handedOver(disk, receiver.id, receiver.disk);
        }
        network.send(message);
    }

    private Entry committedOnDisk(long index) {
        Entry entry = disk.entry(index);
        if (entry == null) {
            throw new Violation("Durability", "member " + id + " has lost the committed entry " + index);
        }
        return entry;
    }

    /** The entries may reach the core long after they were read. */
    private void readLog(LogRead read) {
        List<Entry> entries = entriesOnDisk(read);
        schedule(random.nextLong(backgroundNanosMax), () -> post(later -> later.read(read, entries)));
    }

    private List<Entry> entriesOnDisk(LogRead read) {
        List<Entry> entries = new ArrayList<>();
        Entry entry = disk.entry(read.firstIndex());
        while (entry != null && entries.size() < 10) {
            entries.add(entry);
            entry = disk.entry(entry.index() + 1);
        }
        return entries;
    }

    private void write(RaftCore running, Ready ready) {
        if (!ready.entries().isEmpty()
                && running.status().leader() == id
                && ready.hardState().isEmpty()) {
            checker.appended(id, disk.lastIndex(), ready.entries().getFirst());
        }
        disk.write(ready, ready.restored().isPresent() ? state : null);
        if (running.acknowledgedByAll().index() > acknowledgedByAll.index()) {
            acknowledgedByAll = running.acknowledgedByAll();
        }
        waitingWrites.add(ready);
        if (!fsyncing) {
            force();
        }
    }

    /** Fsyncs together what was written since the last fsync began. */
    private void force() {
        fsyncing = !waitingWrites.isEmpty();
        if (fsyncing) {
            List<Ready> writes = List.copyOf(waitingWrites);
            waitingWrites.clear();
            schedule(random.nextLong(conduct.fsyncNanosMax()), () -> {
                for (Ready write : writes) {
                    disk.force();
                    write.durableMessages().forEach(network::send);
                }
                long last = writes.getLast().number();
                post(running -> running.persisted(last));
                force();
            });
        }
    }

    private void apply(List<Entry> entries, long term) {
        for (Entry entry : entries) {
            long value = entry.content() instanceof Change change ? change.value() : 0;
            state = state.apply(entry.index(), value);
            checker.applied(id, term, entry, state);
            if (entry.content() instanceof Change change && ownChanges.remove(change)) {
                checker.acknowledged(entry.index());
            }
        }
    }

    private void serve(Ready.ReadsReady ready) {
        while (!reads.isEmpty() && reads.element().ticket() <= ready.ticket()) {
            Read read = reads.remove();
            servableReads.add(new ServableRead(read, ready.index()));
            if (ready.leaderTerm() > 0) {
                checker.proved(id, ready.leaderTerm(), read.sinceNanos());
            }
        }
    }

    private boolean isServed(ServableRead servable) {
        if (state.index() < servable.index()) {
            return false;
        }
        checker.read(id, servable.read().floorIndex(), state.index());
        return true;
    }

    /** Keeps some entries before the snapshot, for members that are a little behind. */
    private void takeSnapshot(RaftCore running) {
        long keptFrom = Math.min(state.index(), disk.lastIndex()) - conduct.trailingEntries();
        if (keptFrom > disk.start().last().index() && disk.isFsynced()) {
            Position start = disk.position(keptFrom);
            disk.compact(state, new Snapshot(start, running.configurationAt(keptFrom)));
            running.compact(keptFrom);
        }
    }

    private void sendSnapshot(Ready.SnapshotRequest request) {
        schedule(random.nextLong(Math.max(50_000_000, backgroundNanosMax)), () -> {
            RaftCore running = core;
            if (running == null) {
                return;
            }
            StateMachine content = state;
            Snapshot snapshot = new Snapshot(disk.position(content.index()), running.configurationAt(content.index()));
            network.sendSnapshot(new Message.SnapshotReceived(id, request.member(), request.term(), snapshot), content);
            post(later -> later.snapshotSent(request.member()));
        });
    }

    @Override
    public String toString() {
        RaftCore running = core;
        return id + (running == null ? " down" : " " + running.status());
    }

    /** Runs an action on the core in the next iteration, if the member runs and leads. */
    void ifLeading(Consumer<RaftCore> action) {
        post(running -> {
            if (running.status().leader() == id) {
                action.accept(running);
            }
        });
    }
}
