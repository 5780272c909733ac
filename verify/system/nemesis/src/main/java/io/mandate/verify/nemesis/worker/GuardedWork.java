package io.mandate.verify.nemesis.worker;

import io.mandate.election.DistributedLock;
import io.mandate.election.Election;
import io.mandate.election.LockHandle;
import io.mandate.election.Schedule;
import io.mandate.election.Term;
import io.mandate.election.guard.file.FileGuard;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.partition.Partition;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.election.store.LeaseStore;
import io.mandate.verify.nemesis.worker.Ledgers.Entry;
import java.time.Duration;
import java.time.Instant;

/**
 * An election, a schedule, a lock and partitions, each of which writes through a guard, as the manual shows it.
 *
 * @param grace of early take-over, which zero turns off
 */
record GuardedWork(Ledgers ledgers, Reporter reporter, Duration grace) {
    private static final int WRITES_PER_LOCK = 4;
    private static final Duration SECOND = Duration.ofSeconds(1);

    /** Never returns. */
    void run(LeaseStore store, String scenario, String instance) throws InterruptedException {
        Election election = Election.on(store)
                .name(scenario + "/leader")
                .candidate(instance)
                .ttl(Worker.TTL)
                .earlyTakeOver(grace)
                .join();
        election.runInEveryTerm(this::lead);
        election.schedule(Schedule.fixedRate(SECOND)).start(this::runSlot);
        PartitionedWorkload.of(store, scenario + "/parts", Ledgers.PARTITIONS)
                .member(instance)
                .ttl(Worker.TTL)
                .earlyTakeOver(grace)
                .rebalanceDelay(SECOND)
                .join(this::own);
        DistributedLock lock = Election.on(store)
                .name(scenario + "/lock")
                .ttl(Worker.TTL)
                .earlyTakeOver(grace)
                .lock();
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
        return JdbcGuard.on(ledgers.database())
                .resource(ledgers.nameOf(resource))
                .idleTransactionTimeout(Worker.TTL)
                .build();
    }

    private boolean insert(String resource, Term term) throws InterruptedException {
        return reporter.step(
                resource,
                term.token(),
                "-",
                () -> isValid(term),
                entry -> guard(resource).update(term, connection -> ledgers.insert(connection, resource, entry)));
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

    private void runSlot(Term term, Instant slot) throws InterruptedException {
        reporter.step(Ledgers.SLOTS, term.token(), slot.toString(), () -> isValid(term), entry -> once(term, entry));
    }

    /** The result of an operation is that of its first run, which may be another's. */
    private long once(Term term, Entry entry) {
        String[] first = guard(Ledgers.SLOTS)
                .once(term, entry.slot(), sql -> entry.id() + " " + ledgers.insert(sql, Ledgers.SLOTS, entry))
                .split(" ", -1);
        return first[0].equals(entry.id()) ? Long.parseLong(first[1]) : 0;
    }
}
