package io.mandate.verify.nemesis.worker;

import io.mandate.election.DistributedLock;
import io.mandate.election.Election;
import io.mandate.election.ElectionMonitor;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.LockHandle;
import io.mandate.election.Schedule;
import io.mandate.election.SkippedSlots;
import io.mandate.election.Term;
import io.mandate.election.guard.file.FileGuard;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.partition.Partition;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.election.store.LeaseStore;
import io.mandate.verify.nemesis.worker.Ledgers.Entry;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An election, a schedule, a lock and partitions, each of which writes through a guard. All have their defaults, as in
 * the README.
 */
final class GuardedWork {
    private static final int WRITES_PER_LOCK = 4;

    private final Ledgers ledgers;
    private final Reporter reporter;
    private final Duration grace;
    private final Map<String, JdbcGuard> guards = new ConcurrentHashMap<>();

    /** @param grace of early take-over; zero, the default, turns it off */
    GuardedWork(Ledgers ledgers, Reporter reporter, Duration grace) {
        this.ledgers = ledgers;
        this.reporter = reporter;
        this.grace = grace;
    }

    /** Never returns. */
    void run(LeaseStore store, String name, String instance) throws InterruptedException {
        ElectionRuntime.ofProcess().addMonitor(new ElectionMonitor() {
            @Override
            public void slotsSkipped(Job job, SkippedSlots slots) {
                reporter.skipped(slots);
            }
        });
        Election election = Election.on(store)
                .name(name)
                .candidate(instance)
                .earlyTakeOver(grace)
                .join();
        election.runInEveryTerm(this::lead);
        election.schedule(Schedule.fixedRate(Duration.ofSeconds(1))).start(this::runSlot);
        PartitionedWorkload.of(store, name + "/parts", Ledgers.PARTITIONS)
                .member(instance)
                .earlyTakeOver(grace)
                .join(this::own);
        DistributedLock lock =
                Election.on(store).name(name + "/lock").earlyTakeOver(grace).lock();
        System.out.println(Worker.JOINED);
        while (true) {
            try (LockHandle held = lock.acquire()) {
                reporter.term(Ledgers.LOCK, held.term().token());
                for (int i = 0; i < WRITES_PER_LOCK; i++) {
                    insert(Ledgers.LOCK, held.term());
                }
            }
        }
    }

    static boolean isValid(Term term) {
        return term.remaining().compareTo(Duration.ZERO) > 0;
    }

    private void lead(Term term) throws InterruptedException {
        reporter.term(Ledgers.TABLE, term.token());
        boolean valid = true;
        while (valid && !term.resignRequested().isDone()) {
            valid = insert(Ledgers.TABLE, term) && appendToFile(term);
        }
    }

    private void own(Partition partition) throws InterruptedException {
        String resource = Ledgers.PARTITION + partition.index();
        reporter.term(resource, partition.term().token());
        boolean valid = true;
        while (valid && !partition.drainRequested().isDone()) {
            valid = insert(resource, partition.term());
        }
    }

    private JdbcGuard guard(String resource) {
        return guards.computeIfAbsent(
                ledgers.nameOf(resource),
                name -> JdbcGuard.on(ledgers.database()).resource(name).build());
    }

    private boolean insert(String resource, Term term) throws InterruptedException {
        return reporter.step(resource, term.token(), "-", () -> isValid(term), entry -> update(resource, term, entry));
    }

    private long update(String resource, Term term, Entry entry) {
        return guard(resource).update(term, connection -> ledgers.insert(connection, resource, entry));
    }

    private boolean appendToFile(Term term) throws InterruptedException {
        FileGuard guard = FileGuard.at(ledgers.guardedFile());
        return reporter.step(
                Ledgers.FILE,
                term.token(),
                "-",
                () -> isValid(term),
                entry -> guard.update(
                        term,
                        file -> file.write(file.text() + entry.line())
                                .text()
                                .lines()
                                .count()));
    }

    /** The run fails with its first write, as an application's would: the job's record must not show a success. */
    private void runSlot(Term term, Instant slot) throws InterruptedException {
        AtomicBoolean written = new AtomicBoolean();
        reporter.step(Ledgers.RUNS, term.token(), slot.toString(), () -> isValid(term), entry -> {
            long position = update(Ledgers.RUNS, term, entry);
            written.set(true);
            return position;
        });
        if (!written.get()) {
            throw new IllegalStateException("the slot " + slot + " was not written");
        }
        reporter.step(Ledgers.SLOTS, term.token(), slot.toString(), () -> isValid(term), entry -> once(term, entry));
        reporter.ran(slot);
    }

    /** The result of an operation is that of its first run, which may be another's. */
    private long once(Term term, Entry entry) {
        String[] first = guard(Ledgers.SLOTS)
                .once(term, entry.slot(), sql -> entry.id() + " " + ledgers.insert(sql, Ledgers.SLOTS, entry))
                .split(" ", -1);
        return first[0].equals(entry.id()) ? Long.parseLong(first[1]) : 0;
    }
}
