package io.mandate.verify.simulation.guard;

import io.mandate.election.Term;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.testkit.internal.StoppedTerm;
import io.mandate.testkit.time.VirtualTime;
import io.mandate.verify.simulation.shared.World;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Writes of leaders that found time left in their terms. A write reaches the resource late, perhaps after a write of
 * the next leader or in the middle of one, and the library's guard decides. Each write is an operation. Some operations
 * are repeated, also by later leaders, and some processes die in the middle of one.
 *
 * <p>E2 is checked on the content of the resource whenever a write has ended:
 *
 * <ul>
 *   <li>The tokens of its entries never decrease.
 *   <li>Entries stay, in their order, and every acknowledged operation has one.
 *   <li>An operation has one entry, and a repetition returns the first result.
 *   <li>A refused write has a smaller token than an earlier one.
 * </ul>
 */
public final class GuardedWrites implements AutoCloseable {
    /** The kind of guard of a seed's resources. The database costs more. */
    public enum Kind {
        FILE,
        DATABASE
    }

    /** One in so many seeds has a database. */
    private static final int SEEDS_PER_DATABASE = 16;

    private static final long LATE_NANOS_MAX = 2_000 * World.MILLI;
    private static final int STEPS_PER_DEATH = 400;
    private static final int STEPS_PER_OVERTAKING = 60;

    /** Other writes can overtake one to a database at one step only: before it has a connection. */
    private static final int CONNECTIONS_PER_OVERTAKING = 4;

    private static final int OVERTAKING_AT_ONCE = 3;
    private static final int OPERATIONS_REPEATED = 8;

    private record Write(Site site, Object process, String election, long token, String operation) {}

    /** A write that has begun and not yet ended. */
    private static final class RunningWrite {
        final Write write;
        boolean dead;

        RunningWrite(Write write) {
            this.write = write;
        }
    }

    private final VirtualTime time;
    private final RandomGenerator random;
    private final int checksPerWrite;
    private final PlantedGuardFault planted;
    private final Consumer<String> violated;
    private final Kind kind;
    private final Map<String, Site> sites = new TreeMap<>();
    private final List<Write> sent = new ArrayList<>();
    private final Deque<RunningWrite> running = new ArrayDeque<>();
    /** Whether the simulation itself reads the resource, which is not a step of any write. */
    private boolean observing;

    private long written;
    private long refused;
    private long overtaking;
    private long deaths;

    /**
     * @param checksPerWrite one in so many steps that found time left writes: a resource costs more than a simulated
     *     clock
     */
    public GuardedWrites(
            VirtualTime time,
            RandomGenerator random,
            int checksPerWrite,
            PlantedGuardFault planted,
            Consumer<String> violated) {
        this.time = time;
        this.random = random;
        this.checksPerWrite = checksPerWrite;
        this.planted = planted;
        this.violated = violated;
        this.kind = random.nextInt(SEEDS_PER_DATABASE) == 0 ? Kind.DATABASE : Kind.FILE;
    }

    /**
     * Numbers of writes by result.
     *
     * @param written acknowledged writes
     * @param refused writes that a guard refused because a later leader had written
     * @param overtaking writes that began and ended within another one
     * @param deaths writes in which the process died
     * @param stale entries that a resource accepted after one with a larger token
     */
    public record Counts(Kind kind, long written, long refused, long overtaking, long deaths, long stale) {}

    public Counts counts() {
        long stale =
                sites.values().stream().mapToLong(site -> site.staleEntries).sum();
        return new Counts(kind, written, refused, overtaking, deaths, stale);
    }

    /** Called when a process has found time left in its term: in some cases it sends a write. */
    public void maybeWrite(Object process, String resource, Term term) {
        if (random.nextInt(checksPerWrite) > 0) {
            return;
        }
        Site site = sites.computeIfAbsent(resource, Site::new);
        Write write = new Write(site, process, term.election(), term.token(), site.newOrRepeatedOperation());
        sent.add(write);
        time.after(random.nextLong(LATE_NANOS_MAX), () -> {
            if (sent.remove(write)) {
                carryOut(write);
            }
        });
    }

    private void carryOut(Write write) {
        running.push(new RunningWrite(write));
        try {
            write.site.carryOut(write);
        } finally {
            running.pop();
        }
        if (running.isEmpty()) {
            write.site.check();
        }
    }

    /** Runs before each step of a write: its process may die here, or another write overtake it. */
    private void step(int stepsPerOvertaking) {
        RunningWrite own = running.peek();
        if (own == null || observing) {
            return;
        }
        mayDie(own);
        if (running.size() <= OVERTAKING_AT_ONCE && random.nextInt(stepsPerOvertaking) == 0) {
            Write other = another(own.write.site);
            if (other != null) {
                sent.remove(other);
                overtaking++;
                carryOut(other);
            }
        }
    }

    private void mayDie() {
        RunningWrite own = running.peek();
        if (own != null && !observing) {
            mayDie(own);
        }
    }

    private void mayDie(RunningWrite own) {
        own.dead |= random.nextInt(STEPS_PER_DEATH) == 0;
        if (own.dead) {
            throw new GuardedLedger.ProcessDied();
        }
    }

    /** Another write to the same resource, by a process that is not within a write. */
    private @Nullable Write another(Site site) {
        List<Write> others = sent.stream()
                .filter(write ->
                        write.site == site && running.stream().noneMatch(busy -> busy.write.process == write.process))
                .toList();
        return others.isEmpty() ? null : others.get(random.nextInt(others.size()));
    }

    @Override
    public void close() {
        sites.values().forEach(site -> site.ledger.close());
    }

    /** A resource, and what the simulation knows about it. */
    private final class Site {
        private final String resource;
        private final GuardedLedger ledger;
        private final Map<Object, GuardedLedger.Writer> writers = new HashMap<>();
        private final Map<String, String> acknowledged = new TreeMap<>();
        private List<GuardedLedger.Entry> seen = List.of();
        private long largestToken;
        private int operations;
        private int staleEntries;

        Site(String resource) {
            this.resource = resource;
            this.ledger = switch (kind) {
                case FILE -> new FileLedger(planted, () -> step(STEPS_PER_OVERTAKING));
                case DATABASE ->
                    new DatabaseLedger(planted, () -> step(CONNECTIONS_PER_OVERTAKING), GuardedWrites.this::mayDie);
            };
        }

        /** A new operation, or one that was tried before. */
        String newOrRepeatedOperation() {
            if (operations > 0 && random.nextInt(4) == 0) {
                return "operation-" + (operations - random.nextInt(Math.min(operations, OPERATIONS_REPEATED)));
            }
            operations++;
            return "operation-" + operations;
        }

        void carryOut(Write write) {
            GuardedLedger.Writer writer = writers.computeIfAbsent(write.process, process -> ledger.open());
            Term term = StoppedTerm.of(write.election, "stopped", planted.shown(write.token));
            largestToken = Math.max(largestToken, write.token);
            try {
                String result = writer.append(term, new GuardedLedger.Entry(write.token, write.operation));
                written++;
                String first = acknowledged.putIfAbsent(write.operation, result);
                if (first != null && !first.equals(result)) {
                    violated(write.operation + " returned " + first + ", and " + result + " when repeated");
                }
            } catch (StaleTokenException stale) {
                refused++;
                if (largestToken <= write.token) {
                    violated(write + " was refused although no larger token had written");
                }
            } catch (GuardedLedger.ProcessDied dead) {
                died(write);
            } catch (Exception failed) {
                // To a guard, a death in its commit is a commit that has failed.
                if (!(failed instanceof OutcomeUnknownException
                        && failed.getCause() instanceof GuardedLedger.ProcessDied)) {
                    throw new AssertionError(write.toString(), failed);
                }
                died(write);
            }
        }

        private void died(Write write) {
            deaths++;
            // The restarted process has a guard of its own.
            writers.remove(write.process);
        }

        private List<GuardedLedger.Entry> entries() {
            observing = true;
            try {
                return ledger.entries();
            } finally {
                observing = false;
            }
        }

        void check() {
            List<GuardedLedger.Entry> now = entries();
            if (now.size() < seen.size() || !now.subList(0, seen.size()).equals(seen)) {
                violated("entries were lost: the resource had " + seen + ", and now has " + now);
            }
            Set<String> done = new HashSet<>();
            long largest = 0;
            staleEntries = 0;
            for (GuardedLedger.Entry entry : now) {
                if (entry.token() < largest) {
                    staleEntries++;
                    violated(entry + " was accepted after token " + largest);
                }
                largest = Math.max(largest, entry.token());
                if (!done.add(entry.operation())) {
                    violated(entry.operation() + " was applied twice");
                }
            }
            if (!done.containsAll(acknowledged.keySet())) {
                Set<String> lost = new LinkedHashSet<>(acknowledged.keySet());
                lost.removeAll(done);
                violated("acknowledged operations were lost: " + lost);
            }
            seen = now;
        }

        private void violated(String what) {
            violated.accept("E2: " + resource + ": " + what);
        }

        @Override
        public String toString() {
            return resource;
        }
    }
}
